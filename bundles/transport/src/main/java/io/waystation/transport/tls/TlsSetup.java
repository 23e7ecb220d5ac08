package io.waystation.transport.tls;

import io.waystation.spi.NodeId;
import io.waystation.spi.tls.TlsFiles;
import io.waystation.spi.tls.TlsPolicy;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The TLS settings of one node.
 *
 * @param directory where the service stores its files; created when TLS is first enabled
 * @param minimum {@code tls.mode}: the node is never less strict than this
 * @param certificate the operator's identity for this node; null to use the cluster CA
 * @param trust {@code tls.trust}, or null
 * @param hosts the names for a certificate from the cluster CA; called only when one is needed
 */
public record TlsSetup(
        NodeId node,
        boolean isStandalone,
        Path directory,
        TlsPolicy minimum,
        @Nullable TlsFiles certificate,
        @Nullable Path trust,
        Supplier<Set<String>> hosts) {}
