package io.waystation.management.lifecycle.resilience;

import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.management.cluster.settings.NodeSettings;
import io.waystation.management.cluster.settings.NodeSettingsReport;
import io.waystation.management.lifecycle.resilience.Finding.Kind;
import io.waystation.management.security.acl.AccessChoice;
import io.waystation.management.security.certificate.CertificateMode;
import io.waystation.management.security.certificate.StoredCertificates;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the nodes that admit anyone, nobody or plaintext from a network. Thread-safe. */
public record AccessCheck(NodeSettings settings, AccessChoice choice, NodeTls tls) {

    List<Finding> findings(NodeSettingsReport nodes) {
        List<String> exposed = nodes.nodesWhere("bind.address", ClientAccess::isExposed);
        List<String> closed = new ArrayList<>();
        if (choice.stored().isEmpty() && !choice.guard().isUpgrading()) {
            closed.addAll(exposed);
            closed.removeAll(nodes.nodesWhere("access.anonymous", "true"::equals));
        }
        List<String> open = exposed.stream().filter(node -> !closed.contains(node)).toList();
        boolean authenticates =
                choice.stored().equals("on")
                        || StoredCertificates.mode(choice.shared().current().values())
                                == CertificateMode.REQUIRED;
        List<String> plaintext = new ArrayList<>(open);
        tls.admin().status().nodes().stream()
                .filter(node -> node.mode().equals(TlsPolicy.ENFORCING.label()))
                .forEach(node -> plaintext.remove(node.node()));
        return Stream.of(
                        Kind.ACCESS_NOT_CHOSEN.ifAny("", closed),
                        Kind.ACCESS_ANONYMOUS.ifAny("", authenticates ? List.of() : open),
                        Kind.ACCESS_PLAINTEXT.ifAny("", plaintext))
                .flatMap(findings -> findings)
                .toList();
    }
}
