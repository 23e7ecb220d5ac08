package io.waystation.management.monitoring.probe;

import io.waystation.internal.transport.ChannelListener;
import io.waystation.internal.transport.NodeChannel;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.spi.NodeId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/** Sends this node's report to its peers, and keeps theirs. Thread-safe; never blocks. */
final class ReportExchange implements ChannelListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReportExchange.class);
    private static final long AGE_NS_MAX = 3 * PortProbe.INTERVAL.toNanos();

    /** A report with its encoding. Reports rarely change, so most need no JSON processing. */
    private record Entry(ProbeReport report, ByteBuffer json, long atNs) {
        Entry renewed() {
            return new Entry(report, json, System.nanoTime());
        }
    }

    private final NodeTransport transport;
    private final Executor parser;
    private final Runnable onChange;
    private final Map<String, Entry> entries = new ConcurrentHashMap<>();
    private final NodeChannel channel;

    /**
     * Opens the channel.
     *
     * @param parser a serial executor, which keeps JSON off the threads that carry heartbeats
     * @param onChange runs on that executor after a peer's report has changed
     */
    ReportExchange(NodeTransport transport, Executor parser, Runnable onChange) {
        this.transport = transport;
        this.parser = parser;
        this.onChange = onChange;
        channel = transport.open("client-probes", this);
    }

    /** Sends the report. A lost message needs no retry, because each round sends another. */
    void publish(ProbeReport report) {
        Entry own =
                entries.compute(
                        transport.self().value(),
                        (_, last) ->
                                last != null && last.report.equals(report)
                                        ? last.renewed()
                                        : encode(report));
        for (NodeId peer : transport.nodes()) {
            if (!peer.equals(transport.self()) && channel.isConnected(peer)) {
                channel.send(peer, own.json.duplicate());
            }
        }
    }

    private static Entry encode(ProbeReport report) {
        try {
            return new Entry(
                    report,
                    ByteBuffer.wrap(JsonMappers.LENIENT.writeValueAsBytes(report)),
                    System.nanoTime());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    ProbeReports current() {
        long nowNs = System.nanoTime();
        Map<String, ProbeReport> recent = new TreeMap<>();
        entries.forEach((node, entry) -> {
            if (nowNs - entry.atNs < AGE_NS_MAX) {
                recent.put(node, entry.report);
            }
        });
        return new ProbeReports(recent);
    }

    /** Returns when a connected node has last reported, on the monotonic clock. */
    OptionalLong reportedNs(String node) {
        Entry entry = entries.get(node);
        return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.atNs);
    }

    @Override
    public void received(NodeId from, ByteBuffer message) {
        Entry last = entries.get(from.value());
        if (last != null && last.json.equals(message)) {
            entries.replace(from.value(), last, last.renewed());
        } else {
            byte[] json = new byte[message.remaining()];
            message.get(json);
            parser.execute(() -> decode(from, json));
        }
    }

    private void decode(NodeId from, byte[] json) {
        try {
            entries.put(
                    from.value(),
                    new Entry(
                            JsonMappers.LENIENT.readValue(json, ProbeReport.class),
                            ByteBuffer.wrap(json),
                            System.nanoTime()));
            onChange.run();
        } catch (IOException e) {
            LOG.warn("Ignored a malformed probe report from node {}", from);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        entries.remove(peer.value());
    }

    @Override
    public void close() {
        channel.close();
    }
}
