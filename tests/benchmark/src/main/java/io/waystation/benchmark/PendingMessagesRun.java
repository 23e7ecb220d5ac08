package io.waystation.benchmark;

import io.waystation.benchmark.driver.Clients;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ProcessCost;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/**
 * Benchmarks a node that holds many pending messages: messages scheduled up to years ahead, and
 * half messages of open transactions.
 */
final class PendingMessagesRun {
    private static final int IN_FLIGHT = 1024;
    private static final int THREADS = 16;
    private static final long AHEAD_MS_MIN = TimeUnit.DAYS.toMillis(1);
    private static final long AHEAD_MS_MAX = TimeUnit.DAYS.toMillis(3_000);

    private final int timers;
    private final int halves;
    private final Duration idle;
    private final byte[] body = new byte[SendLoad.BODY_BYTES];
    private final LongAdder failed = new LongAdder();

    PendingMessagesRun(int timers, int halves, Duration idle) {
        this.timers = timers;
        this.halves = halves;
        this.idle = idle;
    }

    /**
     * The measurements of the run.
     *
     * @param emptyMiB the anonymous resident memory before the messages are sent
     * @param waitingMiB the anonymous resident memory with all pending messages
     * @param restartSeconds the time from kill -9 to the first acknowledged send of a running
     *     client
     * @param restartedMiB the anonymous resident memory after the restart and the idle period
     */
    record Result(
            double emptyMiB,
            double waitingMiB,
            double restartSeconds,
            double restartedMiB,
            double idleCorePercent) {}

    Result run() {
        MessageServer server = ServerKind.WAYSTATION.create(ServerSettings.defaults().asShipped());
        ProcessCost cost = new ProcessCost(server::pids);
        DefaultMQProducer producer = Clients.producer(server.nameServer());
        try {
            server.start();
            Clients.createTopic(producer, "T-timers");
            double emptyMiB = cost.rssAnonMiB();
            sendTimers(producer);
            sendHalves(server.nameServer());
            if (failed.sum() > 0) {
                throw new IllegalStateException(failed + " sends failed\n" + server.logTail());
            }
            double waitingMiB = cost.rssAnonMiB();
            server.kill();
            double restartSeconds = FirstSend.seconds(server, producer);
            LockSupport.parkNanos(idle.dividedBy(3).toNanos());
            double idleCorePercent = cost.corePercent(idle);
            return new Result(
                    emptyMiB, waitingMiB, restartSeconds, cost.rssAnonMiB(), idleCorePercent);
        } finally {
            producer.shutdown();
            server.close();
            Directories.delete(server.directory());
        }
    }

    private void sendTimers(DefaultMQProducer producer) {
        Semaphore inFlight = new Semaphore(IN_FLIGHT);
        SendCallback callback =
                new SendCallback() {
                    @Override
                    public void onSuccess(SendResult result) {
                        inFlight.release();
                    }

                    @Override
                    public void onException(Throwable notAcknowledged) {
                        failed.increment();
                        inFlight.release();
                    }
                };
        RandomGenerator random = RandomGenerator.getDefault();
        for (int i = 0; i < timers; i++) {
            Message message = new Message("T-timers", body);
            long aheadMs = random.nextLong(AHEAD_MS_MIN, AHEAD_MS_MAX);
            message.setDeliverTimeMs(System.currentTimeMillis() + aheadMs);
            inFlight.acquireUninterruptibly();
            try {
                producer.send(message, callback);
            } catch (Exception notSent) {
                callback.onException(notSent);
            }
        }
        inFlight.acquireUninterruptibly(IN_FLIGHT);
    }

    /**
     * Sends half messages that are never committed or rolled back, and then shuts down their
     * producer.
     */
    private void sendHalves(String nameServer) {
        TransactionMQProducer producer = Clients.undecidedProducer(nameServer);
        try (ExecutorService senders = Executors.newFixedThreadPool(THREADS)) {
            for (int i = 0; i < halves; i++) {
                senders.execute(() -> sendHalf(producer));
            }
        } finally {
            producer.shutdown();
        }
    }

    private void sendHalf(TransactionMQProducer producer) {
        try {
            producer.sendMessageInTransaction(new Message("T-halves", body), null);
        } catch (Exception notAcknowledged) {
            failed.increment();
        }
    }
}
