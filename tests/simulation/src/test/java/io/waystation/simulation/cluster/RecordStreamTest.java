package io.waystation.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.drill.cluster.TcpRelay;
import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.LinkKeys;
import io.waystation.drlink.net.LinkServer;
import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.protocol.Operation;
import io.waystation.drlink.protocol.RecordStream;
import io.waystation.drlink.stream.Confirmation;
import io.waystation.drlink.stream.MirrorAppender;
import io.waystation.drlink.stream.MirrorProgress;
import io.waystation.drlink.stream.RecordReceiver;
import io.waystation.drlink.stream.RecordSender;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.internal.site.SiteGroup;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs one record stream between the brokers of two linked sites whose own links are stopped. */
@Tag("dr")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RecordStreamTest {
    private static final int TIMEOUT_MS = 60_000;

    @TempDir Path directory;

    private final MirrorProgress progress = new MirrorProgress();
    private final Bandwidth bandwidth = new Bandwidth(0);
    private final AtomicBoolean isCurrent = new AtomicBoolean(true);
    private TwoSites sites;
    private LinkServer server;
    private TcpRelay relay;
    private LinkClient client;
    private SiteEpoch epoch;
    private MirrorAppender appender;

    private void start(String mirrorStrategy) throws IOException {
        sites = new TwoSites(directory, "single", mirrorStrategy);
        sites.start();
        sites.a.send("first", 1);
        sites.awaitMirrored();
        sites.a.stopLinks();
        sites.b.stopLinks();
        epoch = sites.a.status().epoch();
        SiteGroup primary = sites.a.replica(sites.a.master());
        LinkKeys keys = LinkKeys.of(TwoSites.KEYS);
        int port = FreePorts.allocate(1);
        server =
                new LinkServer(
                        loopback(port),
                        keys,
                        (in, out) -> {
                            assertEquals(Operation.STREAM, in.constant(Operation.class));
                            assertEquals(LinkedSite.GROUP.value(), in.text());
                            RecordSender.serve(primary, progress, () -> true, in, out);
                        });
        relay = new TcpRelay(port);
        client = new LinkClient(loopback(relay.port()), keys);
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        relay.close();
        server.close();
        sites.close();
    }

    @Test
    void recordsDoNotWaitForConfirmationsAndAnIdleMirrorIsConfirmed() throws Exception {
        start("single");
        LogPoint idle = sites.b.status().committed();
        try (RecordReceiver receiver = newReceiver(TIMEOUT_MS)) {
            assertEquals(List.of(), receiver.next().orElseThrow().records());
            awaitConfirmed(idle);

            relay.hold(TcpRelay.Direction.FORWARD);
            for (int i = 0; i < 3; i++) {
                sites.a.send("unconfirmed", 1);
                receiveAll(receiver);
            }
            appender.drain();
            assertEquals(Optional.of(idle), confirmed());
            relay.release();
            awaitConfirmed(appender.received());
            assertEquals(sites.b.status().committed(), appender.received());
        }
    }

    @Test
    void aSilentPrimaryEndsTheStreamAndAnObsoleteOneEndsTheConnecting() throws Exception {
        start("single");
        try (RecordReceiver receiver = newReceiver(500)) {
            assertTrue(receiver.next().isPresent());
            relay.hold(TcpRelay.Direction.BACKWARD);
            sites.await("the end of the stream", () -> receiver.next().isEmpty());
        }
        try (RecordReceiver receiver = newReceiver(TIMEOUT_MS)) {
            // If the receiver waited for its handshake to time out, it would throw.
            CompletableFuture<Optional<LogSource.Read>> first =
                    CompletableFuture.supplyAsync(receiver::next, Thread::startVirtualThread);
            isCurrent.set(false);
            assertEquals(Optional.empty(), first.get());
        }
    }

    @Test
    void thePrimaryKeepsToTheWindowAndConfirmsOnlyItsOwnRecordsAndEpoch() throws Exception {
        start("single");
        LogPoint mirrored = sites.b.status().committed();
        sites.a.send("next", 3);
        try (RecordStream stream = new RecordStream(client.newStream())) {
            assertEquals(
                    LogSource.Match.DIVERGED,
                    open(stream, epoch.logId(), epoch.number(), forged(mirrored)).match());
        }
        sendForgedConfirmation(epoch.logId() + 1, epoch.number(), mirrored);
        sendForgedConfirmation(epoch.logId(), epoch.number() + 1, mirrored);
        assertEquals(Optional.empty(), confirmed());

        sendForgedConfirmation(epoch.logId(), epoch.number(), mirrored);
        assertEquals(Optional.of(mirrored), confirmed());
    }

    /** Receives one record through a small window, and confirms it with a wrong checksum. */
    private void sendForgedConfirmation(long logId, int number, LogPoint start) {
        try (RecordStream stream = new RecordStream(client.newStream())) {
            List<BatchRecord> records = open(stream, logId, number, start).records();
            assertEquals(1, records.size());
            assertEquals(List.of(), stream.receiveRead(bandwidth, TIMEOUT_MS).records());
            LogPoint end = start.after(records.getFirst());
            stream.sendFeedback(new RecordStream.Feedback(forged(end), Long.MAX_VALUE));
            assertThrows(
                    WaystationException.class,
                    () -> {
                        while (true) {
                            assertEquals(
                                    List.of(), stream.receiveRead(bandwidth, TIMEOUT_MS).records());
                        }
                    });
        }
    }

    @Test
    @Tag("full")
    void recordsThatTheMirrorSiteCannotCommitAreNotConfirmed() throws Exception {
        start("sync");
        LogPoint mirrored = sites.b.status().committed();
        sites.a.send("uncommitted", 1);
        try (RecordReceiver receiver = newReceiver(TIMEOUT_MS)) {
            NodeId master = sites.b.master();
            sites.b.nodes.stream().filter(node -> !node.equals(master)).forEach(sites.b::stop);
            // Records that are already in flight when the in-sync set shrinks would commit.
            sites.await("a sole replica", () -> sites.b.groupStatus().inSync().size() == 1);
            receiveAll(receiver);
            long receivedNs = System.nanoTime();
            long laterNs =
                    receivedNs + TimeUnit.MILLISECONDS.toNanos(3 * RecordStream.HEARTBEAT_MS);
            sites.await(
                    "repeated confirmations",
                    () ->
                            progress.latest(epoch)
                                    .filter(last -> last.receivedNs() - laterNs > 0)
                                    .isPresent());
            assertEquals(Optional.of(mirrored), confirmed());
        }
    }

    private RecordReceiver newReceiver(int silenceMs) {
        SiteGroup mirror = sites.b.replica(sites.b.master());
        appender = new MirrorAppender(mirror.authority(), sites.b.status().committed(), () -> {});
        return new RecordReceiver(
                mirror,
                epoch,
                new RecordReceiver.Primary(client, bandwidth, silenceMs),
                appender,
                isCurrent::get);
    }

    private void receiveAll(RecordReceiver receiver) {
        long end = sites.a.status().committed().position();
        while (appender.received().position() < end) {
            appender.append(receiver.next().orElseThrow().records());
        }
    }

    private LogSource.Read open(RecordStream stream, long logId, int number, LogPoint start) {
        return stream.start(
                client,
                LinkedSite.GROUP,
                new RecordStream.Request(
                        logId, number, new RecordStream.Feedback(start, start.bytes() + 1)),
                bandwidth);
    }

    private static LogPoint forged(LogPoint point) {
        return new LogPoint(point.position(), ~point.crc(), point.messages(), point.bytes());
    }

    private Optional<LogPoint> confirmed() {
        return progress.latest(epoch).map(Confirmation::point);
    }

    private void awaitConfirmed(LogPoint point) {
        sites.await("a confirmation of " + point, () -> confirmed().equals(Optional.of(point)));
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
