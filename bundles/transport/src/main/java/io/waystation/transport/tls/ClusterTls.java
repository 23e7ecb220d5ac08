package io.waystation.transport.tls;

import io.waystation.internal.tls.CertificateInfo;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsAdmin;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Implements TLS administration: validates and applies an operator's changes, and reports the
 * cluster's TLS status.
 */
record ClusterTls(
        TlsService service,
        NodeTransport transport,
        ClusterFeatures features,
        TlsExchange exchange,
        InstantSource clock)
        implements TlsAdmin {
    private static final int KEY_CERT_SIGN = 5;

    @Override
    public Map<String, List<X509Certificate>> certificates() {
        Map<String, List<X509Certificate>> byNode = new TreeMap<>();
        liveReports()
                .forEach((node, report) ->
                        byNode.put(
                                node.value(),
                                report.chains().values().stream().flatMap(List::stream).toList()));
        return byNode;
    }

    @Override
    public TlsStatus status() {
        TlsSnapshot view = service.view();
        List<CertificateInfo> authorities = new ArrayList<>();
        SharedState state = view.state();
        if (state != null) {
            authorities.add(CertificateInfo.of("ca", state.authority().current().chain()));
            TlsIdentity next = state.authority().next();
            if (next != null) {
                authorities.add(CertificateInfo.of("next-ca", next.chain()));
            }
        }
        Map<NodeId, NodeReport> reports = liveReports();
        return new TlsStatus(
                view.mode().label(),
                authorities,
                reports.entrySet().stream()
                        .map(each -> each.getValue().describe(each.getKey()))
                        .toList(),
                transport.nodes().stream()
                        .filter(node -> !reports.containsKey(node))
                        .map(NodeId::value)
                        .sorted()
                        .toList(),
                Pem.of(view.authorities()));
    }

    private Map<NodeId, NodeReport> liveReports() {
        Map<NodeId, NodeReport> reports = new TreeMap<>(Comparator.comparing(NodeId::value));
        reports.putAll(service.view().reports());
        reports.keySet().removeIf(node -> !exchange.isConnected(node));
        reports.put(transport.self(), service.ownReport());
        return reports;
    }

    @Override
    public void createAuthority() {
        if (!features.isJoining()) {
            service.change(UnaryOperator.identity());
        }
    }

    @Override
    public void setMode(TlsPolicy mode) {
        liveReports()
                .forEach((node, report) ->
                        Check.input(
                                mode.atLeast(report.minimum()) == mode,
                                Text.of(
                                        "TLS_MODE_FIXED",
                                        "Node {0} has tls.mode={1} in its settings: remove"
                                                + " that line and restart the node first",
                                        node,
                                        report.minimum().label())));
        if (mode == TlsPolicy.DISABLED && service.view().state() == null) {
            return;
        }
        features.requireJoined("TLS");
        service.change(state -> state.with(mode, clock.millis()));
    }

    @Override
    public void prepareAuthority(@Nullable TlsIdentity imported) {
        requireMajority();
        if (imported != null) {
            X509Certificate certificate = imported.certificate();
            boolean[] usage = certificate.getKeyUsage();
            Check.input(
                    certificate.getBasicConstraints() >= 0
                            && (usage == null || usage[KEY_CERT_SIGN]),
                    Text.of(
                                    "NOT_A_CA",
                                    "{0} is not a CA certificate: import an issuing CA, or set"
                                            + " tls.certificate to use it on one node",
                                    certificate.getSubjectX500Principal())
                            .at("pem"));
            imported.requireValid("The imported CA", clock.instant());
            requireUsable(imported);
        }
        TlsIdentity next = imported == null ? service.createAuthority() : imported;
        service.change(state ->
                state.with(
                        state.authority().with(state.authority().current(), next, clock.millis())));
    }

    @Override
    public void activateAuthority() {
        requireMajority();
        service.change(state -> {
            TlsIdentity next = state.authority().next();
            Check.input(
                    next != null,
                    Text.of(
                            "TLS_NO_CA_PREPARED",
                            "No CA is prepared: run 'waystation tls prepare-ca' first"));
            Objects.requireNonNull(next).requireValid("The prepared CA", clock.instant());
            requireUsable(next);
            return state.with(state.authority().with(next, null, clock.millis()));
        });
    }

    /**
     * Checks that clients will accept the certificate that each node gets from a CA. It is checked
     * again at activation, because nodes and their addresses may have changed.
     */
    private void requireUsable(TlsIdentity authority) {
        NodeIssuer issuer = new NodeIssuer(authority);
        if (issuer.isConstrained()) {
            List<String> absent = status().unreported();
            Check.input(
                    absent.isEmpty(),
                    Text.of(
                                    "CA_NODES_UNCHECKED",
                                    "A CA with name constraints must be checked against the"
                                        + " addresses of all nodes, but these are not connected:"
                                        + " {0}. Start or remove them first",
                                    String.join(", ", absent))
                            .at("pem"));
            liveReports()
                    .forEach((node, report) -> {
                        if (report.usesClusterAuthority()) {
                            refuse(issuer.refusal(node, report.hosts()));
                        }
                    });
        }
        refuse(service.tryOut(authority));
    }

    private static void refuse(Optional<Text> reason) {
        Check.input(reason.isEmpty(), reason.orElse(Text.EMPTY));
    }

    /**
     * Checks that TLS is enabled and that a majority of the nodes is connected. A CA change on an
     * isolated node could otherwise reinstate that node's outdated CA.
     */
    private void requireMajority() {
        Check.input(
                service.isEnabled(),
                Text.of(
                        "TLS_IS_DISABLED",
                        "TLS is disabled: run 'waystation tls mode permissive' first"));
        int reached = liveReports().size();
        int all = transport.nodes().size();
        Check.input(
                2 * reached > all,
                Text.of(
                        "CA_NO_MAJORITY",
                        "Changing the CA requires a majority, but only {0} of {1} nodes are"
                                + " connected: retry when more are up",
                        reached,
                        all));
    }

    @Override
    public String issuers() {
        // Sort them, so that all nodes return the same text.
        return service.isEnabled()
                ? service.view().issuers().stream()
                        .map(each -> Pem.of(List.of(each)))
                        .sorted()
                        .collect(Collectors.joining())
                : "";
    }

    @Override
    public void trustOtherSite(String issuers) {
        service.trustOtherSite(Pem.certificates(issuers));
    }

    @Override
    public String exportState() {
        TlsSnapshot view = service.view();
        SharedState state = view.state();
        // Export the mode in effect, which this node's settings may have raised.
        return state == null
                ? ""
                : new SharedState(view.mode(), state.modeRevision(), state.authority()).encode();
    }

    @Override
    public Optional<TlsPolicy> modeAfterRestore(String exported) {
        if (exported.isEmpty()) {
            return Optional.empty();
        }
        TlsSnapshot view = service.view();
        SharedState current = view.state();
        SharedState saved = SharedState.decode(exported);
        // A rotation may have withdrawn a compromised CA, so it is never undone.
        return current != null && current.authority().lineage().equals(saved.authority().lineage())
                ? Optional.empty()
                : Optional.of(saved.mode().atLeast(view.mode()));
    }

    @Override
    public void stageRestore(String exported, Path directory) {
        SharedState saved = SharedState.decode(exported);
        service.directoryIn(directory)
                .writeState(
                        saved.with(saved.mode().atLeast(service.view().mode()), clock.millis()));
    }
}
