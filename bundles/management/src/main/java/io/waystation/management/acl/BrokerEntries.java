package io.waystation.management.acl;

import io.waystation.management.alert.Setting;
import io.waystation.management.certificate.StoredCertificates;
import io.waystation.management.quota.StoredQuotas;

import java.util.Map;
import java.util.TreeMap;

/** Defines what {@link NodeAccess} caches of the shared key-value store. Stateless. */
final class BrokerEntries {
    private BrokerEntries() {}

    /** Returns the entries of the shared store that this node's brokers need. */
    static Map<String, String> select(Map<String, String> shared) {
        Map<String, String> values = new TreeMap<>(shared);
        values.keySet().removeIf(key -> !includes(key));
        return values;
    }

    static boolean includes(String key) {
        return StoredClientUsers.isOwn(key)
                || key.startsWith(StoredCertificates.PREFIX)
                || key.startsWith(StoredQuotas.PREFIX)
                || key.equals(Setting.SOFAMQ_SIGNATURE.key());
    }
}
