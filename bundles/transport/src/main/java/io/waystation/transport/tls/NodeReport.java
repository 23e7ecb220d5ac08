package io.waystation.transport.tls;

import io.waystation.internal.tls.CertificateInfo;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.spi.NodeId;
import io.waystation.spi.text.Text;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The TLS status that a node reports to its peers.
 *
 * @param chains the node's certificate chains. The key is {@link #ISSUED}, {@link #CONFIGURED}, or
 *     the name of the setting that configures another port's certificate
 * @param problem the reason why the last certificate reload or renewal failed, or empty
 * @param hosts the hosts that the node's certificate must name
 * @param routeExchange the {@link RouteEncryption#label} of its name server
 */
record NodeReport(
        TlsPolicy minimum,
        TlsPolicy mode,
        Map<String, List<X509Certificate>> chains,
        Text problem,
        List<String> hosts,
        String routeExchange) {
    static final String ISSUED = "node";
    static final String CONFIGURED = "tls.certificate";

    /** Returns the chain that the node's client ports present; empty if it has none. */
    List<X509Certificate> presented() {
        return chains.getOrDefault(CONFIGURED, chains.getOrDefault(ISSUED, List.of()));
    }

    boolean usesClusterAuthority() {
        return !chains.containsKey(CONFIGURED);
    }

    TlsStatus.NodeCertificates describe(NodeId node) {
        return new TlsStatus.NodeCertificates(
                node.value(),
                mode.label(),
                chains.entrySet().stream()
                        .map(each -> CertificateInfo.of(each.getKey(), each.getValue()))
                        .toList(),
                problem,
                routeExchange);
    }

    TextFields encode() {
        TextFields fields =
                new TextFields()
                        .put("minimum", minimum.label())
                        .put("mode", mode.label())
                        .put("problem", problem.toString())
                        .put("problemCodes", problem.codes())
                        .put("hosts", String.join("\n", hosts))
                        .put("routeExchange", routeExchange)
                        .put("uses", String.join("\n", chains.keySet()));
        chains.forEach((use, chain) -> fields.put("chain." + use, Pem.of(chain)));
        return fields;
    }

    static NodeReport decode(TextFields fields) {
        Map<String, List<X509Certificate>> chains = new TreeMap<>();
        fields.text("uses")
                .lines()
                .forEach(use -> chains.put(use, Pem.certificates(fields.text("chain." + use))));
        return new NodeReport(
                TlsPolicy.parse(fields.text("minimum")),
                TlsPolicy.parse(fields.text("mode")),
                chains,
                Text.decode(fields.text("problem"), fields.text("problemCodes", "")),
                fields.text("hosts").lines().toList(),
                fields.text("routeExchange"));
    }
}
