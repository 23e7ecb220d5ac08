package io.waystation.system.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.waystation.client.ClientOptions;
import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.SendReceipt;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.wire.body.MessageQueue;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Background load for planned operations: a Waystation producer that sends ordered messages
 * synchronously. Must be used from one thread.
 */
public final class PlannedLoad implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PlannedLoad.class);
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(6);
    private static final int MESSAGES_PER_WAIT = 200;

    /** The send timeout. It exceeds the duration of any planned operation in the tests. */
    static final int SEND_TIMEOUT_MS = 300_000;

    private static final int PULLED_MAX = 64;

    private final String topic;
    private final Waystation client;
    private final Producer producer;
    private final Thread thread;
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger attemptsMax = new AtomicInteger();
    private volatile boolean ended;

    /**
     * The numbers of the acknowledged messages. Only the sending thread may access the list until
     * it has terminated.
     */
    private final List<Integer> sent = new ArrayList<>();

    private final AtomicLong longestNs = new AtomicLong();

    public PlannedLoad(String nameServers, String topic) {
        this(ClientOptions.of(nameServers), topic);
    }

    public PlannedLoad(ClientOptions options, String topic) {
        this.topic = topic;
        client = Waystation.connect(options);
        producer = client.producer(ProducerOptions.group("planned").timeoutMs(SEND_TIMEOUT_MS));
        thread = Thread.ofPlatform().daemon().name("load").start(this::send);
    }

    private void send() {
        for (int number = 0; !ended; number++) {
            long startNs = System.nanoTime();
            try {
                SendReceipt receipt =
                        producer.send(
                                Message.of(topic, Integer.toString(number)).withOrderingKey("one"));
                sent.add(number);
                attemptsMax.accumulateAndGet(receipt.attempts(), Math::max);
                acknowledged.incrementAndGet();
            } catch (WaystationException e) {
                failures.add(number + ": " + e);
            }
            longestNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
            LockSupport.parkNanos(PERIOD_NS);
        }
    }

    /** Returns the duration of the slowest send since the last call. */
    public Duration takeLongestSend() {
        return Duration.ofNanos(longestNs.getAndSet(0));
    }

    /** Waits until 200 more messages are acknowledged. */
    public void awaitMore() {
        int target = acknowledged.get() + MESSAGES_PER_WAIT;
        long startNs = System.nanoTime();
        while (acknowledged.get() < target) {
            if (System.nanoTime() - startNs > TIMEOUT_NS) {
                fail("the load makes no progress:" + failures);
            }
            LockSupport.parkNanos(PERIOD_NS);
        }
    }

    /**
     * Stops the load and checks that no send failed and that all messages are stored in order,
     * ignoring duplicates.
     */
    public void check() throws InterruptedException {
        ended = true;
        thread.join();
        LOG.info(
                "{} messages, the slowest in {} ms, {} attempts at the most",
                sent.size(),
                longestNs.get() / 1_000_000,
                attemptsMax.get());
        assertEquals(List.of(), List.copyOf(failures));
        long startNs = System.nanoTime();
        List<Integer> firsts = firstOccurrences();
        // Repeat the read until all messages are visible. During an election, reads go to a slave,
        // whose commit position may lag.
        while (firsts.size() < sent.size() && System.nanoTime() - startNs < TIMEOUT_NS) {
            firsts = firstOccurrences();
        }
        assertEquals(sent, firsts, "each once or more, the first of each in order");
    }

    private List<Integer> firstOccurrences() {
        return stored(client, topic).stream().distinct().map(Integer::valueOf).toList();
    }

    /** Returns the bodies of all messages in a topic, queue by queue. */
    public static List<String> stored(Waystation client, String topic) {
        Puller puller = client.puller("planned-reader");
        List<String> texts = new ArrayList<>();
        for (MessageQueue queue : retry(() -> puller.queues(topic))) {
            long end = retry(() -> puller.maxOffset(queue));
            long at = retry(() -> puller.minOffset(queue));
            while (at < end) {
                long from = at;
                var pulled = retry(() -> puller.pull(queue, from, "*", PULLED_MAX, 0));
                pulled.messages().stream().map(ReceivedMessage::text).forEach(texts::add);
                at = pulled.nextOffset();
            }
        }
        return texts;
    }

    /**
     * Retries a read-only request, which can fail during a failover, until it succeeds or the
     * timeout expires.
     */
    static <T> T retry(Supplier<T> request) {
        long startNs = System.nanoTime();
        while (true) {
            try {
                return request.get();
            } catch (WaystationException failure) {
                if (System.nanoTime() - startNs > TIMEOUT_NS) {
                    throw failure;
                }
                LockSupport.parkNanos(PERIOD_NS);
            }
        }
    }

    @Override
    public void close() {
        ended = true;
        producer.close();
        client.close();
    }
}
