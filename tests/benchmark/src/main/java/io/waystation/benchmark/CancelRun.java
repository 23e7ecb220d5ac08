package io.waystation.benchmark;

import io.waystation.benchmark.driver.Clients;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures how long the sends to one topic take while the last of many scheduled messages of
 * another topic, all due at one time, are cancelled.
 */
final class CancelRun {
    private static final String SCHEDULED = "T-timers";
    private static final String OTHER = "T-other";
    private static final int IN_FLIGHT = 1024;
    private static final int TIMEOUT_MS = 120_000;
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(10);

    private final int timers;
    private final int cancels;
    private final long dueMs = System.currentTimeMillis() + TimeUnit.DAYS.toMillis(1);
    private final byte[] body = new byte[16];

    CancelRun(int timers, int cancels) {
        this.timers = timers;
        this.cancels = cancels;
    }

    /** Prints one line for each phase. */
    void run() throws Exception {
        MessageServer server = ServerKind.WAYSTATION.create(ServerSettings.defaults().asShipped());
        DefaultMQProducer scheduler = Clients.producer(server.nameServer());
        DefaultMQProducer other = Clients.producer(server.nameServer());
        scheduler.setSendMsgTimeout(TIMEOUT_MS);
        other.setSendMsgTimeout(TIMEOUT_MS);
        try {
            server.start();
            Clients.createTopic(scheduler, SCHEDULED);
            Clients.createTopic(other, OTHER);
            schedule(scheduler, timers - 2 * cancels);
            // A search in the order of sending finds the last messages last.
            List<SendResult> cancelled = scheduleEach(scheduler);
            List<SendResult> recalled = scheduleEach(scheduler);
            measure("warm-up", other, () -> LockSupport.parkNanos(QUIET_NS));
            measure("no cancellations", other, () -> LockSupport.parkNanos(QUIET_NS));
            measure("cancelled at once", other, () -> cancel(scheduler, cancelled));
            measure("recalled in turn", other, () -> recall(scheduler, recalled, true));
            recall(scheduler, cancelled, false);
            server.logTail()
                    .lines()
                    .filter(line -> line.contains("STALLED") || line.contains("has been busy"))
                    .forEach(System.out::println);
        } finally {
            scheduler.shutdown();
            other.shutdown();
            server.close();
            Directories.delete(server.directory());
        }
    }

    private void schedule(DefaultMQProducer producer, int count) {
        Sends sends = new Sends(producer, IN_FLIGHT);
        for (int i = 0; i < count; i++) {
            sends.send(scheduled());
        }
        sends.await();
    }

    private List<SendResult> scheduleEach(DefaultMQProducer producer) throws Exception {
        List<SendResult> results = new ArrayList<>();
        for (int i = 0; i < cancels; i++) {
            results.add(producer.send(scheduled()));
        }
        return results;
    }

    private void cancel(DefaultMQProducer producer, List<SendResult> messages) {
        Sends sends = new Sends(producer, messages.size());
        for (SendResult message : messages) {
            Message cancellation = scheduled();
            cancellation.getProperties().put("TIMER_DEL_UNIQKEY", message.getMsgId());
            sends.send(cancellation);
        }
        sends.await();
    }

    /** Unlike a cancellation, a recall shows whether its message was still pending. */
    private static void recall(
            DefaultMQProducer producer, List<SendResult> messages, boolean arePending) {
        for (SendResult message : messages) {
            if (recall(producer, message) != arePending) {
                throw new IllegalStateException("unexpected outcome of recalling " + message);
            }
        }
    }

    private static boolean recall(DefaultMQProducer producer, SendResult message) {
        try {
            producer.recallMessage(SCHEDULED, message.getRecallHandle());
            return true;
        } catch (MQBrokerException refused) {
            return false;
        } catch (Exception e) {
            throw new IllegalStateException("a recall failed", e);
        }
    }

    private Message scheduled() {
        Message message = new Message(SCHEDULED, body);
        message.setDeliverTimeMs(dueMs);
        return message;
    }

    /** One send is always in flight, so the longest of them covers the longest stall. */
    private void measure(String phase, DefaultMQProducer producer, Runnable work) throws Exception {
        long startNs = System.nanoTime();
        CompletableFuture<Void> done = CompletableFuture.runAsync(work);
        List<Double> sendsMs = new ArrayList<>();
        do {
            long sentNs = System.nanoTime();
            producer.send(new Message(OTHER, body));
            sendsMs.add((System.nanoTime() - sentNs) / 1e6);
        } while (!done.isDone());
        done.join();
        Collections.sort(sendsMs);
        System.out.printf(
                "%s: %.1f s, %d other sends, median %.1f ms, p99 %.1f ms, longest %.1f ms, load"
                        + " %.1f%n",
                phase,
                (System.nanoTime() - startNs) / 1e9,
                sendsMs.size(),
                sendsMs.get(sendsMs.size() / 2),
                sendsMs.get(sendsMs.size() * 99 / 100),
                sendsMs.getLast(),
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    /** Asynchronous sends, of which none may fail. */
    private static final class Sends implements SendCallback {
        private final DefaultMQProducer producer;
        private final int inFlightMax;
        private final Semaphore inFlight;
        private final AtomicReference<Throwable> failure = new AtomicReference<>();

        Sends(DefaultMQProducer producer, int inFlightMax) {
            this.producer = producer;
            this.inFlightMax = inFlightMax;
            inFlight = new Semaphore(inFlightMax);
        }

        void send(Message message) {
            inFlight.acquireUninterruptibly();
            try {
                producer.send(message, this);
            } catch (Exception notSent) {
                onException(notSent);
            }
        }

        void await() {
            inFlight.acquireUninterruptibly(inFlightMax);
            if (failure.get() != null) {
                throw new IllegalStateException("a send failed", failure.get());
            }
        }

        @Override
        public void onSuccess(SendResult result) {
            inFlight.release();
        }

        @Override
        public void onException(Throwable notAcknowledged) {
            failure.set(notAcknowledged);
            inFlight.release();
        }
    }
}
