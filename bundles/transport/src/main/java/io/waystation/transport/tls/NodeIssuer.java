package io.waystation.transport.tls;

import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.NameConstraints;
import io.waystation.internal.tls.ServerCertificates;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Issues and verifies node certificates within the name constraints of one CA. Thread-safe. */
record NodeIssuer(TlsIdentity authority) {
    private static final int NODE_DAYS = 365;

    boolean isConstrained() {
        return NameConstraints.areIn(authority.chain());
    }

    /** Returns the hosts that the CA may certify. */
    List<String> permitted(Collection<String> hosts) {
        return hosts.stream()
                .filter(host -> NameConstraints.permit(authority.chain(), host))
                .sorted()
                .toList();
    }

    /** Creates a key and a certificate for the permitted hosts. */
    TlsIdentity issue(CertificateIssuer issuer, NodeId node, Collection<String> hosts) {
        // Clients apply name constraints to a common name that looks like a host name.
        String name = isConstrained() ? "Waystation node " + node : node.value();
        return issuer.issue(authority, name, permitted(hosts), NODE_DAYS);
    }

    /** Returns why the CA cannot certify a node's hosts, or empty if it can. */
    Optional<Text> refusal(NodeId node, Collection<String> required) {
        return required.stream()
                .filter(host -> !NameConstraints.permit(authority.chain(), host))
                .findFirst()
                .map(host ->
                        Text.of(
                                        "CA_NAME_CONSTRAINTS",
                                        "The name constraints of {0} do not permit {1}, by"
                                                + " which clients reach node {2}: use another"
                                                + " CA, or change advertised.address or"
                                                + " tls.hosts on that node",
                                        name(),
                                        host,
                                        node)
                                .at("pem"));
    }

    /** Returns why clients would refuse an issued certificate, or empty if they accept it. */
    Optional<Text> rejection(TlsIdentity issued, Collection<String> required) {
        return ServerCertificates.rejection(issued, permitted(required))
                .map(reason ->
                        Text.of(
                                        "CA_REFUSED_BY_CLIENTS",
                                        "Clients refuse the certificates that {0} issues"
                                                + " ({1}): use another CA",
                                        name(),
                                        reason)
                                .at("pem"));
    }

    private String name() {
        return authority.certificate().getSubjectX500Principal().toString();
    }
}
