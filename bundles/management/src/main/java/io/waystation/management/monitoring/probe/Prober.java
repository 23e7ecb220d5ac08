package io.waystation.management.monitoring.probe;

import io.waystation.internal.health.LocalReplicas;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.security.acl.NodeAccess;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestRouter;
import io.waystation.wire.net.TlsOptions;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/** Runs this node's probes and owns their connections. Not thread-safe. */
final class Prober implements AutoCloseable {
    /** One master is reconnected at this interval, which bounds the cost of TLS handshakes. */
    private static final long RECONNECT_NS = TimeUnit.SECONDS.toNanos(20);

    private final NodeTransport transport;

    /** A thread of its own keeps the load of this node's clients out of the results. */
    private final IoThreads threads = new IoThreads("probes-io", 1);

    private final RouteProbe routes;
    private final Map<String, GroupProbe> groups = new TreeMap<>();
    private final PortProbe.Shared shared;
    private boolean usesTls;
    private long reconnectedNs = System.nanoTime();
    private int turn;

    Prober(
            NodeTransport transport,
            NodeAccess access,
            Supplier<List<String>> nameServers,
            ReportExchange reports,
            Runnable onChange) {
        this.transport = transport;
        NodeTls tls = transport.tls();
        usesTls = tls.isEnabled();
        // The brokers present the same certificates, and can be found only if the routes arrive.
        routes =
                new RouteProbe(
                        client(access, () -> access.certificates().clientContext(tls)),
                        nameServers);
        shared =
                new PortProbe.Shared(
                        client(access, () -> access.certificates().strictClientContext(tls)),
                        reports,
                        transport.clock(),
                        ConcurrentHashMap.newKeySet(),
                        onChange);
    }

    private RemotingClient client(NodeAccess access, Supplier<SSLContext> context) {
        NodeTls tls = transport.tls();
        return new RemotingClient(
                threads,
                new RequestRouter(),
                new RemotingOptions()
                        .tls(TlsOptions.dynamic(tls::isEnabled, tls::isEnforced, context))
                        .credentials(access::own)
                        .followDns(true));
    }

    /**
     * Probes this node's share of the given groups from now on, and returns its report.
     *
     * @param started the groups that are known to have had a master
     */
    ProbeReport update(
            List<String> served, Set<String> started, List<LocalReplicas.Endpoint> endpoints) {
        if (usesTls != transport.tls().isEnabled()) {
            // A certificate that never named its host is no outage: many clients do not check.
            usesTls = !usesTls;
            retain(List.of());
            shared.reached().clear();
        }
        routes.latest()
                .ifPresentOrElse(
                        latest -> follow(latest, served, started), () -> retain(List.of()));
        if (System.nanoTime() - reconnectedNs >= RECONNECT_NS) {
            reconnectNextMaster();
        }
        return new ProbeReport(
                endpoints,
                groups.values().stream().flatMap(GroupProbe::ports).map(PortProbe::latest).toList(),
                groups.values().stream().flatMap(group -> group.result().stream()).toList());
    }

    private void reconnectNextMaster() {
        reconnectedNs = System.nanoTime();
        List<PortProbe> masters =
                groups.values().stream().flatMap(group -> group.masterPort().stream()).toList();
        if (!masters.isEmpty()) {
            turn = (turn + 1) % masters.size();
            masters.get(turn).reconnect();
        }
    }

    private void follow(RouteProbe.Routes latest, List<String> served, Set<String> started) {
        String self = transport.self().value();
        ProbeReports reports = shared.reports().current();
        List<String> own = served.stream().filter(group -> reports.isProber(self, group)).toList();
        retain(own);
        for (String group : own) {
            groups.computeIfAbsent(group, _ -> new GroupProbe(group, self, shared))
                    .follow(latest, reports, started.contains(group));
        }
    }

    private void retain(List<String> names) {
        groups.forEach((name, group) -> {
            if (!names.contains(name)) {
                group.close();
            }
        });
        groups.keySet().retainAll(names);
    }

    @Override
    public void close() {
        retain(List.of());
        routes.close();
        threads.close();
    }
}
