package io.waystation.management.recovery.restore;

import io.waystation.client.GroupTopics;
import io.waystation.client.WaystationException;
import io.waystation.internal.store.BackupTopics;
import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.operation.Execution;
import io.waystation.management.core.operation.Status;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Writes the parts of a backup's topic to a new topic. Confined to the thread of its operation. */
final class TopicCopy {
    private static final int QUEUES_AT_ONCE = 16;
    private static final int BUFFERED_BYTES_MAX = 4 << 20;
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final long STALL_NS_MAX = TimeUnit.MINUTES.toNanos(2);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);

    private final Cluster cluster;
    private final Execution execution;
    private final String name;
    private final List<String> groups;
    private final Map<MessageQueue, QueueCopy> targets = new HashMap<>();
    private boolean hasParts;
    private boolean mayHaveSendsInFlight;
    private long messages;
    private long advancedNs;

    /**
     * Creates a copy. {@code groups} are the cluster's, and the first takes the parts of all
     * others.
     */
    TopicCopy(Cluster cluster, Execution execution, List<String> groups) {
        this.cluster = cluster;
        this.execution = execution;
        this.groups = groups;
        name = execution.operation().subject();
    }

    /**
     * Copies a group's part, except what an earlier owner has copied. Call it in the order of the
     * groups' names.
     *
     * @param reader passes the part to a sink, if the group has one
     */
    void add(String group, Consumer<BackupTopics.Sink> reader) {
        try (ExecutorService threads =
                Executors.newFixedThreadPool(
                        QUEUES_AT_ONCE,
                        Thread.ofPlatform().daemon().name("topic-restore").factory())) {
            Part part = new Part(group, threads);
            reader.accept(part);
            part.flush();
        }
    }

    /** Collects the messages of one group, and sends them whenever the buffer is full. */
    private final class Part implements BackupTopics.Sink {
        private final String group;
        private final String host;
        private final Executor threads;
        private final List<QueueCopy> queues = new ArrayList<>();
        private boolean isOrdered;
        private long received;
        private long bufferedBytes;
        private long reportedNs = System.nanoTime() - REPORT_INTERVAL_NS;

        Part(String group, Executor threads) {
            this.group = group;
            this.threads = threads;
            host = groups.contains(group) ? group : groups.getFirst();
        }

        @Override
        public void begin(int queueCount, boolean isOrdered) {
            this.isOrdered = isOrdered;
            advancedNs = System.nanoTime();
            if (!hasParts && execution.operation().fence() == 1) {
                // Somebody may have taken the name during the download.
                persist(() -> requireUnused(cluster, name));
            }
            hasParts = true;
            widen(queueCount);
        }

        @Override
        public void message(int queueId, long offset, ByteBuffer stored) {
            if (queueId >= queues.size()) {
                widen(queueId + 1);
            }
            queues.get(queueId).add(group, offset, stored);
            received++;
            messages++;
            bufferedBytes += stored.remaining();
            if (bufferedBytes >= BUFFERED_BYTES_MAX) {
                flush();
            }
        }

        private void widen(int queueCount) {
            for (int id = queues.size(); id < queueCount; id++) {
                queues.add(
                        targets.computeIfAbsent(
                                new MessageQueue(name, host, id),
                                target -> new QueueCopy(cluster, target)));
            }
            advancedNs = System.nanoTime();
            persist(() -> putTopic(host, queueCount, isOrdered));
        }

        void flush() {
            advancedNs = System.nanoTime();
            while (remaining(queues) > 0) {
                reportIfDue();
                persist(() -> {
                    if (mayHaveSendsInFlight) {
                        putTopic(host, queues.size(), isOrdered);
                    }
                    mayHaveSendsInFlight = true;
                    advance(queues, threads);
                    mayHaveSendsInFlight = false;
                });
            }
            bufferedBytes = 0;
        }

        private void reportIfDue() {
            if (System.nanoTime() - reportedNs >= REPORT_INTERVAL_NS) {
                reportedNs = System.nanoTime();
                execution.report(
                        Text.of(
                                "TOPIC_RESTORE_COPYING",
                                "Copying the messages of group {0}: {1} so far",
                                group,
                                received - remaining(queues)));
                // An owner that is cut off must not write beside its successor.
                execution.awaitConfirmation();
            }
        }
    }

    static void requireUnused(Cluster cluster, String name) {
        if (cluster.completeAdmin().topicSettings().containsKey(name)) {
            throw Rejection.ALREADY_EXISTS.exception(name).at("name");
        }
    }

    /**
     * Creates or widens the topic. The master confirms even an unchanged topic only after it has
     * committed all earlier writes, so the queues then show the sends whose outcome was unknown.
     */
    private void putTopic(String host, int queues, boolean isOrdered) {
        GroupTopics topics = cluster.admin().topicsOf(host);
        int permissions = QueueData.PERM_READ | QueueData.PERM_WRITE;
        topics.put(
                topics.find(name)
                        .filter(existing -> existing.writeQueueNums() >= queues)
                        .orElse(new TopicConfig(name, queues, queues, permissions, isOrdered)));
    }

    private static long remaining(List<QueueCopy> queues) {
        return queues.stream().mapToLong(QueueCopy::remaining).sum();
    }

    private void advance(List<QueueCopy> queues, Executor threads) {
        long before = remaining(queues);
        try {
            CompletableFuture.allOf(
                            queues.stream()
                                    .filter(queue -> queue.remaining() > 0)
                                    .limit(QUEUES_AT_ONCE)
                                    .map(queue ->
                                            CompletableFuture.runAsync(queue::advance, threads))
                                    .toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        } finally {
            if (remaining(queues) < before) {
                advancedNs = System.nanoTime();
            }
        }
    }

    /** Repeats a step while a group elects a master, publishes a route or limits the rate. */
    private void persist(Runnable step) {
        while (true) {
            execution.check();
            try {
                step.run();
                return;
            } catch (WaystationException e) {
                if (hasStalled()) {
                    throw Reason.FAILED.because(
                            "TOPIC_RESTORE_STALLED",
                            "Topic {0} is incomplete, because the brokers accepted nothing for two"
                                    + " minutes: {1}",
                            name,
                            ClientErrors.text(e));
                }
                execution.report(ClientErrors.text(e));
                execution.pause(RETRY_INTERVAL);
            }
        }
    }

    private boolean hasStalled() {
        return System.nanoTime() - advancedNs > STALL_NS_MAX;
    }

    /** Compares the new topic with the backup, once the last copies are committed. */
    Status result(String original) {
        if (!hasParts) {
            return Status.failed(
                    Text.of("TOPIC_RESTORE_ABSENT", "The backup has no topic {0}", original));
        }
        advancedNs = System.nanoTime();
        long[] stored = {0};
        do {
            execution.pause(RETRY_INTERVAL);
            persist(() -> stored[0] = cluster.admin().topicCount(name).messages());
        } while (stored[0] < messages && !hasStalled());
        Text counts =
                Text.of(
                        "TOPIC_RESTORE_RESULT",
                        "Topic {0} has {1} messages; the backup has {2} in topic {3}",
                        name,
                        stored[0],
                        messages,
                        original);
        if (stored[0] > messages) {
            return Status.failed(
                    Text.of(
                            "TOPIC_RESTORE_SURPLUS",
                            "{0}. The others are duplicates, or were sent by an application. For an"
                                    + " exact copy, restore it under another name",
                            counts));
        }
        return stored[0] < messages ? Status.failed(counts) : Status.done(counts);
    }
}
