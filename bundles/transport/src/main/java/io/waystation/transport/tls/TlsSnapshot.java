package io.waystation.transport.tls;

import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The TLS configuration in effect on this node. It is replaced atomically, so that handshakes need
 * no lock.
 *
 * @param reports the latest report of each node, including this one
 * @param trust the certificates in {@code tls.trust}
 * @param otherSite the issuers of the other disaster-recovery site
 */
record TlsSnapshot(
        TlsPolicy mode,
        @Nullable SharedState state,
        @Nullable TlsIdentity identity,
        Map<NodeId, NodeReport> reports,
        List<X509Certificate> trust,
        List<X509Certificate> otherSite) {
    static final TlsSnapshot NONE =
            new TlsSnapshot(TlsPolicy.DISABLED, null, null, Map.of(), List.of(), List.of());

    /** Returns the certificates that applications should trust, at this site and the other. */
    List<X509Certificate> authorities() {
        return Stream.concat(issuersAnd(trust).stream(), otherSite.stream()).distinct().toList();
    }

    /** Returns the certificates at the top of the nodes' chains, and a prepared CA. */
    List<X509Certificate> issuers() {
        return issuersAnd(List.of());
    }

    private List<X509Certificate> issuersAnd(List<X509Certificate> more) {
        Set<X509Certificate> all = new LinkedHashSet<>();
        if (state != null && reports.values().stream().anyMatch(NodeReport::usesClusterAuthority)) {
            all.addAll(state.authority().roots());
        }
        all.addAll(more);
        reports.values().stream()
                .filter(report -> !report.usesClusterAuthority())
                .forEach(report -> all.add(report.presented().getLast()));
        return List.copyOf(all);
    }

    /**
     * Returns the certificates that this node trusts as a TLS client: the CAs of both sites, and
     * the server certificates that the cluster's nodes have reported. The latter are accepted for
     * any host name.
     */
    List<X509Certificate> trusted() {
        return Stream.concat(
                        authorities().stream(),
                        reports.values().stream()
                                .flatMap(report -> report.presented().stream().limit(1)))
                .distinct()
                .toList();
    }
}
