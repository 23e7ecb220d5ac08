package io.waystation.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.drill.cluster.SharedLinkKey;
import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.LinkKeys;
import io.waystation.drlink.net.LinkServer;
import io.waystation.drlink.net.PacketReader;
import io.waystation.drlink.protocol.Bandwidth;
import io.waystation.drlink.protocol.RecordStream;
import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.LogSource;
import io.waystation.spi.GroupName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Pins the format of the record stream, which feature level 3 adds. */
class RecordStreamFormatTest {
    private static final int TIMEOUT_MS = 60_000;

    @Test
    void packetsKeepTheirFormatAndMayGrow(@TempDir Path directory) throws Exception {
        SharedLinkKey key = SharedLinkKey.create(directory);
        LinkKeys keys = LinkKeys.load(key.keyStore(), key.passwordFile());
        InetSocketAddress address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.allocate(1));
        CompletableFuture<List<Object>> request = new CompletableFuture<>();
        CompletableFuture<List<Long>> feedback = new CompletableFuture<>();
        RecordStream.Feedback progress = new RecordStream.Feedback(new LogPoint(3, 4, 5, 6), 7);
        LogSource.Read heartbeat = new LogSource.Read(LogSource.Match.PREFIX, List.of());
        Bandwidth bandwidth = new Bandwidth(0);
        try (LinkServer server =
                        new LinkServer(
                                address,
                                keys,
                                (in, out) -> {
                                    request.complete(List.of(in.text(), in.text(), numbers(in)));
                                    out.text("PREFIX").number(0);
                                    out.continueWith(stream -> {
                                        stream.send(next ->
                                                next.text("PREFIX").number(0).text("later"));
                                        feedback.complete(numbers(stream.receive(TIMEOUT_MS)));
                                    });
                                });
                LinkClient client = new LinkClient(address, keys);
                RecordStream stream = new RecordStream(client.newStream())) {
            assertEquals(
                    heartbeat,
                    stream.start(
                            client,
                            new GroupName("g1"),
                            new RecordStream.Request(1, 2, progress),
                            bandwidth));
            assertEquals(heartbeat, stream.receiveRead(bandwidth, TIMEOUT_MS));
            stream.sendFeedback(progress);

            assertEquals(
                    List.of("STREAM", "g1", List.of(1L, 2L, 3L, 4L, 5L, 6L, 7L)), request.get());
            assertEquals(
                    List.of(3L, 4L, 5L, 6L, 7L), feedback.get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
    }

    private static List<Long> numbers(PacketReader in) {
        List<Long> numbers = new ArrayList<>();
        while (in.hasMore()) {
            numbers.add(in.number());
        }
        return numbers;
    }
}
