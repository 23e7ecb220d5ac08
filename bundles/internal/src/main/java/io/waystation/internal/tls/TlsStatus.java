package io.waystation.internal.tls;

import io.waystation.spi.text.Text;

import java.util.List;

/**
 * The cluster's TLS status, as reported by one node. It contains no secrets.
 *
 * @param mode the TLS mode that is in effect on this node
 * @param authorities the cluster CA and, during a rotation, the next one
 * @param nodes the certificates of this node and of the nodes to which it has an encrypted
 *     connection
 * @param unreported the other known nodes, whose certificates are not included
 * @param trustPem the certificates that clients should trust, in PEM format
 */
public record TlsStatus(
        String mode,
        List<CertificateInfo> authorities,
        List<NodeCertificates> nodes,
        List<String> unreported,
        String trustPem) {
    /**
     * The TLS mode and certificates of one node.
     *
     * @param problem why the node's last certificate reload or renewal failed; empty if it
     *     succeeded
     * @param routeExchange the {@link RouteEncryption#label} of its connections to the other name
     *     servers
     */
    public record NodeCertificates(
            String node,
            String mode,
            List<CertificateInfo> certificates,
            Text problem,
            String routeExchange) {}
}
