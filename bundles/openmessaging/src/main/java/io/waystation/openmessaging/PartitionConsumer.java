package io.waystation.openmessaging;

import io.openmessaging.api.Message;
import io.openmessaging.api.MessageSelector;
import io.openmessaging.api.PullConsumer;
import io.openmessaging.api.TopicPartition;
import io.openmessaging.api.exception.OMSRuntimeException;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.PollingConsumer;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.Waystation;
import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The pull consumer, which either subscribes to topics or is assigned partitions. Thread-safe, but
 * only one thread should poll.
 */
@SuppressWarnings("FutureReturnValueIgnored")
public final class PartitionConsumer extends Endpoint<PartitionConsumer.Session>
        implements PullConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(PullConsumer.class);
    private static final long PARTITION_CHECK_S = 5;

    private final ConsumerOptions options;
    private final String group;
    private final Map<String, Filter> filters = new HashMap<>();
    private final Map<String, TopicPartitionChangeListener> partitionListeners =
            new ConcurrentHashMap<>();
    private final Map<String, AssignedTopicPartitionChangeListener> assignmentListeners =
            new ConcurrentHashMap<>();
    private volatile @Nullable List<MessageQueue> assigned;

    /** The state between a start and a shutdown. */
    static final class Session {
        final PollingConsumer consumer;
        final Puller puller;
        final ScheduledExecutorService watcher =
                Executors.newSingleThreadScheduledExecutor(task -> {
                    Thread thread = new Thread(task, "waystation-partitions");
                    thread.setDaemon(true);
                    return thread;
                });

        /** The partitions last reported for each topic. Only the watcher uses it. */
        final Map<String, Set<TopicPartition>> reported = new HashMap<>();

        Session(PollingConsumer consumer, Puller puller) {
            this.consumer = consumer;
            this.puller = puller;
        }
    }

    PartitionConsumer(DriverSettings settings) {
        super(settings);
        group = settings.group();
        options = settings.consumerOptions(0).pullMessages(settings.batchSize());
    }

    @Override
    Session open(Waystation client) {
        PollingConsumer consumer = client.pollingConsumer(options, this::onAssigned);
        filters.forEach((topic, filter) ->
                filter.apply(topic, consumer::subscribe, consumer::subscribeSql));
        List<MessageQueue> queues = assigned;
        if (queues != null) {
            consumer.assign(queues);
        }
        Session session = new Session(consumer, client.puller(group));
        session.watcher.scheduleWithFixedDelay(
                () -> checkPartitions(session), 0, PARTITION_CHECK_S, TimeUnit.SECONDS);
        return session;
    }

    @Override
    void release(Session session) {
        session.watcher.shutdown();
    }

    private void onAssigned(String topic, List<MessageQueue> all, List<MessageQueue> own) {
        AssignedTopicPartitionChangeListener listener;
        // The monitor makes the first call wait for start(), so that the listener can seek.
        synchronized (this) {
            listener = assignmentListeners.get(topic);
        }
        if (listener != null) {
            listener.onChanged(
                    namespace.unwrap(topic), messages.partitions(all), messages.partitions(own));
        }
    }

    private void checkPartitions(Session session) {
        Map<String, TopicPartitionChangeListener> listeners;
        synchronized (this) {
            listeners = new HashMap<>(partitionListeners);
        }
        listeners.forEach((topic, listener) -> {
            try {
                Set<TopicPartition> partitions = messages.partitions(session.puller.queues(topic));
                if (!partitions.equals(session.reported.put(topic, partitions))) {
                    listener.onChanged(new LinkedHashSet<>(partitions));
                }
            } catch (RuntimeException e) {
                LOG.warn("Failed to report the partitions of {}: {}", topic, e.toString());
            }
        });
    }

    @Override
    public Set<TopicPartition> topicPartitions(String topic) {
        return Errors.call(
                () -> messages.partitions(running().puller.queues(namespace.wrap(topic))));
    }

    @Override
    public void subscribe(String topic, String tags) {
        subscribe(topic, MessageSelector.byTag(tags));
    }

    @Override
    public synchronized void subscribe(String topic, MessageSelector selector) {
        refuseMixedUse(assigned != null);
        String name = namespace.wrap(topic);
        Filter filter = new Filter(name, selector);
        filters.put(name, filter);
        Session session = runningOrNull();
        if (session != null) {
            filter.apply(name, session.consumer::subscribe, session.consumer::subscribeSql);
        }
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        List<MessageQueue> queues =
                partitions.stream().map(messages::queue).collect(Collectors.toList());
        Session session;
        synchronized (this) {
            refuseMixedUse(!filters.isEmpty());
            assigned = queues;
            session = runningOrNull();
        }
        if (session != null) {
            Errors.run(() -> session.consumer.assign(queues));
        }
    }

    private static void refuseMixedUse(boolean isMixed) {
        if (isMixed) {
            throw new OMSRuntimeException(
                    "A pull consumer can use subscribe() or assign(), but not both");
        }
    }

    @Override
    public synchronized void registerTopicPartitionChangedListener(
            String topic, TopicPartitionChangeListener listener) {
        partitionListeners.put(namespace.wrap(topic), listener);
        Session session = runningOrNull();
        if (session != null) {
            session.watcher.execute(() -> checkPartitions(session));
        }
    }

    @Override
    public void registerAssignedTopicPartitionChangedListener(
            String topic, AssignedTopicPartitionChangeListener listener) {
        assignmentListeners.put(namespace.wrap(topic), listener);
    }

    @Override
    public List<Message> poll(long timeoutMs) {
        PollingConsumer consumer = running().consumer;
        List<ReceivedMessage> polled;
        try {
            polled = consumer.poll(timeoutMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OMSRuntimeException("Interrupted while polling", e);
        } catch (RuntimeException e) {
            throw Errors.of(e);
        }
        List<Message> converted = new ArrayList<>();
        for (ReceivedMessage message : polled) {
            try {
                Message next = messages.received(message);
                // A dead letter names its original topic, but its partition is the one that was
                // read.
                next.setTopic(namespace.unwrap(message.queue().topic()));
                converted.add(next);
            } catch (RuntimeException e) {
                // Go back to the unreadable message, or the next poll would count it and its
                // successors as consumed.
                Errors.run(() -> consumer.seek(message.queue(), message.offset()));
                if (converted.isEmpty()) {
                    throw new OMSRuntimeException(
                            "Cannot read "
                                    + message
                                    + "; seek past it to continue: "
                                    + e.getMessage(),
                            e);
                }
                break;
            }
        }
        return converted;
    }

    @Override
    public void seek(TopicPartition partition, long offset) {
        Errors.run(() -> running().consumer.seek(messages.queue(partition), offset));
    }

    @Override
    public void seekToBeginning(TopicPartition partition) {
        seek(partition, Errors.call(() -> running().puller.minOffset(messages.queue(partition))));
    }

    @Override
    public void seekToEnd(TopicPartition partition) {
        seek(partition, Errors.call(() -> running().puller.maxOffset(messages.queue(partition))));
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        setPaused(partitions, true);
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        setPaused(partitions, false);
    }

    private void setPaused(Collection<TopicPartition> partitions, boolean paused) {
        for (TopicPartition partition : partitions) {
            Errors.run(() -> running().consumer.setPaused(messages.queue(partition), paused));
        }
    }

    @Override
    public Long offsetForTimestamp(TopicPartition partition, Long epochMs) {
        return Errors.call(() -> running().puller.offsetAt(messages.queue(partition), epochMs));
    }

    /** Returns -1 if the group has no offset in the partition. */
    @Override
    public Long committed(TopicPartition partition) {
        return Errors.call(() -> running().puller.committed(messages.queue(partition)).orElse(-1));
    }

    @Override
    public void commitSync() {
        Errors.run(() -> running().consumer.commit());
    }
}
