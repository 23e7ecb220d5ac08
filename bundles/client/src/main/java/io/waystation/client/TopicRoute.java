package io.waystation.client;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.message.StableChoice;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The queues of a topic and the addresses of their brokers. Immutable. */
final class TopicRoute {

    private static final Long MASTER = 0L;

    /** RocketMQ's queue order, which all members of a group must use for allocation. */
    static final Comparator<MessageQueue> ORDER =
            Comparator.comparing(MessageQueue::topic)
                    .thenComparing(MessageQueue::brokerName)
                    .thenComparingInt(MessageQueue::queueId);

    private final String topic;
    private final TopicRouteData data;
    private final int queuesMax;
    private final Map<String, BrokerData> brokers = new LinkedHashMap<>();
    private final List<MessageQueue> permitted = new ArrayList<>();
    private final List<MessageQueue> writable = new ArrayList<>();
    private final List<MessageQueue> readable = new ArrayList<>();
    private final boolean provisional;
    private final boolean drained;
    private final boolean hasDuplicateWindow;

    private TopicRoute(String topic, TopicRouteData data, boolean provisional, int queuesMax) {
        this.topic = topic;
        this.data = data;
        this.queuesMax = queuesMax;
        this.provisional = provisional;
        for (BrokerData broker : data.brokers()) {
            brokers.put(broker.brokerName(), broker);
        }
        for (QueueData queue : data.queues()) {
            if ((queue.perm() & QueueData.PERM_WRITE) != 0) {
                int count = Math.min(queuesMax, queue.writeQueueNums());
                addQueues(queue.brokerName(), count, permitted);
            }
            if ((queue.perm() & QueueData.PERM_READ) != 0 && !provisional) {
                addQueues(queue.brokerName(), queue.readQueueNums(), readable);
            }
        }
        permitted.sort(ORDER);
        for (MessageQueue queue : permitted) {
            if (master(queue.brokerName()) != null) {
                writable.add(queue);
            }
        }
        readable.sort(ORDER);
        hasDuplicateWindow = data.queues().stream().anyMatch(QueueData::hasDuplicateWindow);
        drained =
                !provisional
                        && !data.queues().isEmpty()
                        && data.queues().stream().allMatch(queue -> queue.writeQueueNums() == 0);
    }

    static TopicRoute of(String topic, TopicRouteData data) {
        return new TopicRoute(topic, data, false, Integer.MAX_VALUE);
    }

    /**
     * Creates a provisional route for a topic that does not exist yet and will be auto-created by
     * the first send. The route is derived from that of the template topic, which lists the brokers
     * that allow auto-creation.
     */
    static TopicRoute provisional(String topic, TopicRouteData template, int queuesMax) {
        return new TopicRoute(topic, template, true, queuesMax);
    }

    /** Returns this route with the addresses that are preferred now. */
    TopicRoute readdressed(PublishedAddresses published) {
        TopicRouteData chosen =
                new TopicRouteData(
                        published.choose(data.brokers()), data.queues(), data.orderTopicConf());
        return new TopicRoute(topic, chosen, provisional, queuesMax);
    }

    private void addQueues(String brokerName, int count, List<MessageQueue> to) {
        for (int id = 0; id < count; id++) {
            to.add(new MessageQueue(topic, brokerName, id));
        }
    }

    /**
     * Returns the queues that have write permission, sorted by {@link #ORDER}. The list includes
     * queues whose broker group currently has no master. Ordering keys are mapped onto this list,
     * so a key stays on the same queue during a failover.
     */
    List<MessageQueue> permitted() {
        return Collections.unmodifiableList(permitted);
    }

    /** Returns the queues that have write permission and a master, in {@link #ORDER}. */
    List<MessageQueue> writable() {
        return Collections.unmodifiableList(writable);
    }

    /**
     * Returns the {@link #writable} queues, of which there must be some, in a key's broker group.
     */
    List<MessageQueue> writableFor(String deduplicationKey) {
        String group =
                Collections.max(
                                writable,
                                Comparator.comparingLong(queue ->
                                        StableChoice.weight(deduplicationKey, queue.brokerName())))
                        .brokerName();
        return writable.stream()
                .filter(queue -> queue.brokerName().equals(group))
                .collect(Collectors.toList());
    }

    boolean hasDuplicateWindow() {
        return hasDuplicateWindow;
    }

    /** Returns the queues with read permission, in {@link #ORDER}. */
    List<MessageQueue> readable() {
        return Collections.unmodifiableList(readable);
    }

    /** Returns true if this is a provisional route to a topic that does not exist yet. */
    boolean provisional() {
        return provisional;
    }

    /** Returns true if the topic has 0 write queues in every broker group of this route. */
    boolean drained() {
        return drained;
    }

    /** Returns the failure of a send for which this route has no queue with a master. */
    WaystationException notWritable() {
        return new WaystationException(
                Failure.UNAVAILABLE,
                drained
                        ? CodedMessage.of(
                                        "TOPIC_DRAINED",
                                        "topic {0} is drained; it accepts sends once it has write"
                                                + " queues again",
                                        topic)
                                .at("topic")
                        : CodedMessage.of(
                                        "NO_WRITABLE_BROKER",
                                        "no writable broker is available for {0}",
                                        topic)
                                .at("topic"));
    }

    /** Returns the master's address, or null if the group currently has no master. */
    @Nullable String master(String brokerName) {
        BrokerData broker = brokers.get(brokerName);
        return broker == null ? null : broker.addresses().get(MASTER);
    }

    /**
     * Returns the address to read from: the master's, otherwise any slave's, or null if there is
     * neither.
     */
    @Nullable String readAddress(String brokerName) {
        String master = master(brokerName);
        BrokerData broker = brokers.get(brokerName);
        if (master != null || broker == null) {
            return master;
        }
        return broker.addresses().values().stream().findFirst().orElse(null);
    }

    /** Returns the master addresses by broker group name. */
    Map<String, String> masters() {
        Map<String, String> masters = new LinkedHashMap<>();
        for (String name : brokers.keySet()) {
            String master = master(name);
            if (master != null) {
                masters.put(name, master);
            }
        }
        return masters;
    }

    /** Returns the addresses of all replicas of all broker groups. */
    Collection<String> addresses() {
        List<String> all = new ArrayList<>();
        brokers.values().forEach(broker -> all.addAll(broker.addresses().values()));
        return all;
    }

    Collection<BrokerData> brokers() {
        return Collections.unmodifiableCollection(brokers.values());
    }

    boolean hasBroker(String brokerName) {
        return brokers.containsKey(brokerName);
    }
}
