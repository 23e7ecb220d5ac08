package io.waystation.jmstests.backpressure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.apiclient.ApiException;
import io.waystation.jmstests.protocols.AmqpClient;
import io.waystation.jmstests.protocols.StompClient;

import jakarta.jms.Connection;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The base class of the tests on the shared node. Each test has its own destinations. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class BackPressureFixture {
    static final Duration WAIT =
            Duration.ofMillis(Long.getLong("jms.waitMs", Nodes.IS_FULL ? 120_000 : 60_000));
    static final int KB = 1_000;
    static final int MB = 1_000_000;

    /** A {@code blockTimeoutMs} that no test reaches. */
    static final int FOR_EVER = 3_600_000;

    /** How long a test watches for what must not happen. A lone AMQP send is refused sooner. */
    private static final Duration QUIET = Duration.ofMillis(400);

    private static final Duration POLL = Duration.ofMillis(25);

    final Nodes nodes = Nodes.shared();
    final String name = "PRESSURE." + UUID.randomUUID();
    final String queue = name + ".QUEUE";
    final String other = name + ".OTHER";
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();

    @AfterEach
    final void closeAll() {
        opened.forEach(Background::close);
        assertEquals(List.of(), nodes.dead(), "A node has died");
        nodes.clear(name);
    }

    /** Returns the figure for the short tier, or the one for the long tier. */
    static int scaled(int inShortTier, int inLongTier) {
        return Nodes.IS_FULL ? inLongTier : inShortTier;
    }

    static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(WAIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL)
                .dontCatchUncaughtExceptions();
    }

    /** Runs a client that must not wait for long. */
    static void promptly(Background.Action client) {
        concurrently(1, client);
    }

    static void concurrently(int clients, Background.Action client) {
        Background.finish(
                Stream.generate(() -> Background.start(client)).limit(clients).toList(), WAIT);
    }

    final <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    final Connection connect(String protocol, String... options) throws Exception {
        return closeLater(nodes.connect(protocol, options));
    }

    final StompClient stomp(String... headers) throws Exception {
        return closeLater(nodes.stomp(headers));
    }

    final AmqpClient amqp() throws IOException {
        return closeLater(new AmqpClient(nodes.port("amqp"), Integer.MAX_VALUE));
    }

    final Sender sender(Style style, String destination) throws Exception {
        return closeLater(Sender.open(nodes, style, destination));
    }

    final Receiver receiver(String protocol, String source) throws Exception {
        return closeLater(new Receiver(nodes, protocol, source, () -> {}));
    }

    /** Stores short texts in a queue. */
    final void store(String destination, List<String> texts) throws Exception {
        Sender sender = sender(Style.STOMP_WITHOUT_RECEIPT, destination);
        sender.send(texts, 0);
        sender.leave();
    }

    /** Makes a queue full with the one message {@code filler}. */
    final void fill(String destination, int blockTimeoutMs) throws Exception {
        nodes.limit(destination, 1, blockTimeoutMs);
        sender(Style.STOMP, destination).sendText("filler");
    }

    /** Consumes a queue, which must begin with these labels. */
    final void expectIn(String source, String... labels) throws Exception {
        receiver("stomp", source).expect(List.of(labels));
    }

    final void awaitDepth(String destination, long depth) {
        await().ignoreException(ApiException.class)
                .untilAsserted(() -> assertEquals(depth, nodes.depth(destination), "The depth"));
    }

    final void assertDepthStays(String destination, long depth) {
        awaitDepth(destination, depth);
        assertStays(() -> assertEquals(depth, nodes.depth(destination), "The depth"));
    }

    static void assertStays(Runnable assertions) {
        long startNs = System.nanoTime();
        await().pollInSameThread()
                .until(() -> {
                    assertions.run();
                    return System.nanoTime() - startNs > QUIET.toNanos();
                });
    }
}
