package io.waystation.transport.tls;

import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The TLS settings of one node.
 *
 * @param directory where the TLS service stores its files; created when TLS is first enabled
 * @param minimum the {@code tls.mode} setting, which is the least strict TLS mode that the node
 *     uses
 * @param certificate the certificate and key that the operator configured for this node; null to
 *     use a certificate from the cluster CA
 * @param trust the {@code tls.trust} setting (trusted CA certificates), or null
 * @param hosts supplies the host names for a certificate from the cluster CA; called only when one
 *     is needed
 * @param advertised the hosts that routes give to internal and external clients
 * @param listed the {@code tls.hosts} setting
 */
public record TlsSetup(
        NodeId node,
        boolean isStandalone,
        Path directory,
        TlsPolicy minimum,
        @Nullable TlsFiles certificate,
        @Nullable Path trust,
        Supplier<Set<String>> hosts,
        Set<String> advertised,
        Set<String> listed) {

    Path data() {
        return directory.resolveSibling("");
    }

    /**
     * Returns the hosts that this node's certificate must name. The other {@link #hosts} are
     * omitted if the CA does not permit them.
     */
    Set<String> requiredHosts() {
        Set<String> required = new TreeSet<>(certificate == null ? listed : Set.of());
        required.addAll(advertised);
        return required;
    }
}
