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

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** A producer of our client that sends one message after the other, in order. */
public final class PlannedLoad implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PlannedLoad.class);
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(6);
    private static final int MORE = 200;

    /** Of a send that waits through all that is done to the nodes, on a busy machine. */
    static final int SEND_MS_MAX = 300_000;

    private static final int PULLED_MAX = 64;

    private final String topic;
    private final Waystation client;
    private final Producer producer;
    private final Thread thread;
    private final ConcurrentLinkedQueue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger attemptsMax = new AtomicInteger();
    private volatile boolean ended;

    /** Numbers of those that were acknowledged; of the thread until it has ended. */
    private final List<Integer> sent = new ArrayList<>();

    private long longestNs;

    public PlannedLoad(String nameServers, String topic) {
        this(ClientOptions.of(nameServers), topic);
    }

    public PlannedLoad(ClientOptions options, String topic) {
        this.topic = topic;
        client = Waystation.connect(options);
        producer = client.producer(ProducerOptions.group("planned").timeoutMs(SEND_MS_MAX));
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
            longestNs = Math.max(longestNs, System.nanoTime() - startNs);
            LockSupport.parkNanos(PERIOD_NS);
        }
    }

    /** Until some more are acknowledged. */
    public void awaitMore() {
        int target = acknowledged.get() + MORE;
        long startNs = System.nanoTime();
        while (acknowledged.get() < target) {
            if (System.nanoTime() - startNs > PATIENCE_NS) {
                fail("the load does not go on: " + failures);
            }
            LockSupport.parkNanos(PERIOD_NS);
        }
    }

    /** Ends it: no send has failed, each is there, and in order but for copies. */
    public void check() throws InterruptedException {
        ended = true;
        thread.join();
        LOG.info(
                "{} messages, the slowest in {} ms, {} attempts at the most",
                sent.size(),
                longestNs / 1_000_000,
                attemptsMax.get());
        assertEquals(List.of(), List.copyOf(failures));
        long startNs = System.nanoTime();
        List<Integer> firsts = firsts();
        // While an election is under way a slave is read, which learns later what is committed.
        while (firsts.size() < sent.size() && System.nanoTime() - startNs < PATIENCE_NS) {
            firsts = firsts();
        }
        assertEquals(sent, firsts, "each once or more, the first of each in order");
    }

    private List<Integer> firsts() {
        return stored(client, topic).stream().distinct().map(Integer::valueOf).toList();
    }

    /** The texts of all that a topic holds, queue by queue. */
    static List<String> stored(Waystation client, String topic) {
        Puller puller = client.puller("planned-reader");
        List<String> texts = new ArrayList<>();
        for (MessageQueue queue : insist(() -> puller.queues(topic))) {
            long end = insist(() -> puller.maxOffset(queue));
            long at = insist(() -> puller.minOffset(queue));
            while (at < end) {
                long from = at;
                var pulled = insist(() -> puller.pull(queue, from, "*", PULLED_MAX, 0));
                pulled.messages().stream().map(ReceivedMessage::text).forEach(texts::add);
                at = pulled.nextOffset();
            }
        }
        return texts;
    }

    /** Asks again where a busy machine gave no answer in time. */
    static <T> T insist(Supplier<T> question) {
        long startNs = System.nanoTime();
        while (true) {
            try {
                return question.get();
            } catch (WaystationException noAnswer) {
                if (System.nanoTime() - startNs > PATIENCE_NS) {
                    throw noAnswer;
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
