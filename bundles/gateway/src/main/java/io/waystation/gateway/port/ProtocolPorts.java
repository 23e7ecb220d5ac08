package io.waystation.gateway.port;

import io.netty.util.concurrent.ScheduledFuture;
import io.waystation.internal.access.ClientPort;
import io.waystation.internal.access.OpenConnection;
import io.waystation.internal.access.OpenConnections;
import io.waystation.spi.Check;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.management.PluginMetric;
import io.waystation.spi.protocol.ProtocolProvider;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** The ports of all protocol plugins of a node. Thread-safe. */
public final class ProtocolPorts implements OpenConnections, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolPorts.class);

    private final PortSetup setup;
    private final Runnable onFirstConnection;
    private final AtomicBoolean wasUsed = new AtomicBoolean();

    /** A port stays here when its plugin is removed, so that a replacement continues it. */
    private final Map<String, ProtocolPort> ports = new ConcurrentHashMap<>();

    private final ScheduledFuture<?> timer;

    /**
     * Starts checking the ports once a second.
     *
     * @param onFirstConnection runs once, on the accepting thread; must not block
     */
    public ProtocolPorts(PortSetup setup, Runnable onFirstConnection) {
        this.setup = setup;
        this.onFirstConnection = onFirstConnection;
        timer =
                setup.acceptor()
                        .scheduleWithFixedDelay(
                                () -> ports.values().forEach(ProtocolPort::reconcile),
                                1,
                                1,
                                TimeUnit.SECONDS);
    }

    /**
     * Serves a protocol while it is enabled. Does not wait for the port. A faulty plugin is only
     * logged.
     */
    public void add(ProtocolProvider provider) {
        try {
            String name = provider.name();
            Check.input(name.matches("[a-z0-9]{1,32}"), "'%s' is not a valid protocol name", name);
            Plugin plugin =
                    new Plugin(
                            provider,
                            setup.choice().addresses(name, provider.defaultPort()),
                            List.copyOf(provider.applicationProtocols()));
            ports.computeIfAbsent(name, _ -> new ProtocolPort(name, setup, this::connected))
                    .add(plugin);
        } catch (RuntimeException | LinkageError e) {
            LOG.error(
                    "The protocol plugin {} is ignored: {}",
                    provider.getClass().getName(),
                    e.toString());
        }
    }

    private void connected() {
        if (wasUsed.compareAndSet(false, true)) {
            onFirstConnection.run();
        }
    }

    /** Drains a plugin's connections and stops its threads. Blocks for a few seconds at most. */
    public void remove(ProtocolProvider provider) {
        ports.values().forEach(port -> port.remove(provider));
    }

    /** Returns the state of each port of the installed protocols, ordered by name. */
    public List<ClientPort> statuses() {
        return new TreeMap<>(ports)
                .values().stream().flatMap(port -> port.statuses().stream()).toList();
    }

    @Override
    public List<OpenConnection> list() {
        long nowNs = System.nanoTime();
        List<OpenConnection> all = new ArrayList<>();
        ports.forEach((name, port) ->
                port.open()
                        .forEach(
                                each -> all.add(each.describe(name, setup.node().zones(), nowNs))));
        return all;
    }

    @Override
    public boolean disconnect(String id) {
        Optional<PluginConnection> found =
                ports.values().stream()
                        .flatMap(port -> port.open().stream())
                        .filter(each -> each.id().equals(id))
                        .findAny();
        found.ifPresent(PluginConnection::disconnect);
        return found.isPresent();
    }

    /** Returns the alarms of all ports, and of the memory that they share. */
    public List<ReplicaAlarm> alarms() {
        return Stream.concat(
                        ports.values().stream().flatMap(ProtocolPort::alarms),
                        setup.memory().alarm().stream())
                .toList();
    }

    public List<PluginMetric> metrics() {
        return Stream.concat(
                        ports.values().stream().flatMap(port -> port.metrics().stream()),
                        setup.memory().metrics())
                .toList();
    }

    /** Closes all ports and drains their connections. Blocks for a few seconds at most. */
    @Override
    public void close() {
        timer.cancel(false);
        List<PluginServer> stopping =
                ports.values().stream().flatMap(port -> port.close().stream()).toList();
        stopping.forEach(PluginServer::awaitStopped);
    }
}
