package io.waystation.spi.tls;

import java.util.List;

/**
 * TLS in the cluster, as one node sees it. Contains no secret.
 *
 * @param mode in effect on this node
 * @param authorities the cluster CA and, during a rotation, the next one
 * @param nodes this node and those that it has an encrypted connection to
 * @param unreported the other known nodes
 * @param trustPem the certificates that clients should trust
 */
public record TlsStatus(
        String mode,
        List<CertificateInfo> authorities,
        List<NodeCertificates> nodes,
        List<String> unreported,
        String trustPem) {
    /**
     * The mode and certificates of one node.
     *
     * @param problem why its last reload or renewal failed; empty if it succeeded
     */
    public record NodeCertificates(
            String node, String mode, List<CertificateInfo> certificates, String problem) {}
}
