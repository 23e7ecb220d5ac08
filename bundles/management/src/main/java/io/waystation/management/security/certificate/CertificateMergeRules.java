package io.waystation.management.security.certificate;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.tls.Pem;
import io.waystation.management.core.merge.MergeRules;
import io.waystation.management.core.merge.SiteJson;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Merges the rules for client certificates. Each CA and each revocation list is an item. The
 * removal of a CA, the newer list and the stricter mode win. Stateless.
 */
public final class CertificateMergeRules implements MergeRules {
    private static final String MODE = StoredCertificates.MODE;
    private static final String NODE = DocumentType.NODE_IDENTITY.key();
    private static final String MAPPING = DocumentType.CERTIFICATE_MAPPING.key();
    private static final String AUTHORITY = "ca:";
    private static final String LIST = "crl:";

    /** The nodes' own certificate exists unless the mode is off, so the two are one item. */
    private record Mode(CertificateMode mode, String nodeIdentity) {}

    @Override
    public Map<String, String> items(Map<String, String> documents) {
        KeyValues stored = new KeyValues(0, documents, List.of());
        Map<String, String> items = new TreeMap<>(stored.withPrefix(MAPPING));
        if (documents.containsKey(MODE)) {
            items.put(
                    MODE,
                    SiteJson.write(
                            new Mode(
                                    StoredCertificates.mode(documents),
                                    documents.getOrDefault(NODE, ""))));
        }
        for (X509Certificate each : StoredCertificates.authorities(stored)) {
            items.put(
                    AUTHORITY + ClientCertificateStatus.Authority.id(each), Pem.of(List.of(each)));
        }
        for (RevocationList each : StoredCertificates.lists(stored)) {
            items.put(LIST + each.id(), SiteJson.write(each));
        }
        return items;
    }

    @Override
    public Map<String, String> documents(Map<String, String> items) {
        KeyValues all = new KeyValues(0, items, List.of());
        Map<String, String> documents = new TreeMap<>(all.withPrefix(MAPPING));
        if (items.containsKey(MODE)) {
            Mode mode = mode(items.get(MODE));
            documents.put(MODE, mode.mode.label());
            documents.put(NODE, mode.nodeIdentity);
            documents.remove(NODE, "");
        }
        String authorities = String.join("", all.withPrefix(AUTHORITY).values());
        if (!authorities.isEmpty()) {
            documents.putAll(StoredCertificates.putAuthorities(Pem.certificates(authorities)));
        }
        List<RevocationList> lists =
                all.withPrefix(LIST).values().stream().map(CertificateMergeRules::list).toList();
        if (!lists.isEmpty()) {
            documents.putAll(StoredCertificates.putLists(lists));
        }
        return documents;
    }

    @Override
    public String resolve(String key, String earlier, String later) {
        if (key.equals(MODE)) {
            return mode(later).mode.compareTo(mode(earlier).mode) < 0 ? earlier : later;
        }
        return key.startsWith(LIST) && list(later).isOlderThan(list(earlier)) ? earlier : later;
    }

    @Override
    public String resolveRemoval(String key, String earlier, String later) {
        return key.startsWith(AUTHORITY) ? REMOVED : MergeRules.remaining(earlier, later);
    }

    private static Mode mode(String item) {
        return SiteJson.read(item, Mode.class);
    }

    private static RevocationList list(String item) {
        return SiteJson.read(item, RevocationList.class);
    }
}
