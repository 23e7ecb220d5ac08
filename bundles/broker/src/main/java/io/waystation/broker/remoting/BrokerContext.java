package io.waystation.broker.remoting;

import io.waystation.broker.acl.SeenClients;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.ReplicaView;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.rate.RateLimits;
import io.waystation.broker.stats.Traffic;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.net.RemotingChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * The state and services that the request processors of one group share. It contains no write
 * commands: those are passed separately to the processors that need them.
 *
 * @param options the broker's configuration
 * @param storeHost the broker address that is embedded in this group's message ids
 * @param routes the routes that all groups have published
 * @param readers runs reads that may block on the disk
 * @param traffic the traffic counters that the processors update
 */
public record BrokerContext(
        BrokerOptions options,
        GroupSetup setup,
        Supplier<DataRules> dataRules,
        GroupView view,
        ReplicaView replica,
        HostAddress storeHost,
        NodeClock clock,
        RouteRegistry routes,
        ReaderPool readers,
        Traffic traffic,
        SeenClients clients,
        ClusterFeatures features,
        SerialExecutor timers,
        RateLimits rateLimits) {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerContext.class);

    /** Returns the data settings in force, which can change at any time. */
    public DataRules rules() {
        return dataRules.get();
    }

    public String group() {
        return setup.group().value();
    }

    /**
     * Returns a topic's settings.
     *
     * @throws WireException with {@code TOPIC_NOT_EXIST} if the topic does not exist
     */
    public TopicSettings topic(String name) {
        TopicSettings topic = view().topic(name);
        if (topic == null) {
            throw noTopic(name);
        }
        return topic;
    }

    public static WireException noTopic(String name) {
        return new WireException(
                ResponseCode.TOPIC_NOT_EXIST, "topic " + Names.printable(name) + " does not exist");
    }

    /**
     * Returns a topic's settings after checking that a consumer group may read it.
     *
     * @throws WireException with {@code NO_PERMISSION} if reading is not permitted, {@code
     *     TOPIC_NOT_EXIST} if the topic does not exist, or {@code SUBSCRIPTION_GROUP_NOT_EXIST} if
     *     the consumer group does not exist
     */
    public TopicSettings readable(String groupName, String topicName) {
        ConsumerGroupSettings group = view().group(groupName);
        Refusal unknown = group == null ? rules().topics().refusalOfUnknown(groupName) : null;
        if (unknown != null) {
            throw new WireException(Refusals.code(unknown.reason()), unknown.text());
        }
        if (group != null && !group.isEnabled()) {
            throw new WireException(
                    ResponseCode.NO_PERMISSION,
                    "consumer group " + group.name() + " may not consume");
        }
        TopicSettings topic = topic(topicName);
        if (!topic.isReadable()) {
            throw new WireException(
                    ResponseCode.NO_PERMISSION,
                    CodedMessage.of("TOPIC_NOT_READABLE", "topic {0} may not be read", topic.name())
                            .at("topic"));
        }
        return topic;
    }

    /**
     * Returns a topic's settings after checking that it has the given queue, which may be a removed
     * one.
     *
     * @throws WireException with {@code TOPIC_NOT_EXIST} if the topic does not exist, or {@code
     *     INVALID_PARAMETER} if the queue does not exist
     */
    public TopicSettings topicWithQueue(String name, int queueId) {
        TopicSettings topic = topic(name);
        int queues = topic.queues();
        if (!view.queues().contains(topic, queueId)) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "topic " + name + " has " + queues + " queues: there is no queue " + queueId);
        }
        return topic;
    }

    public GroupDurability durability() {
        return new GroupDurability(options, replica, routes);
    }

    /**
     * Runs a task that may block on the disk in the reader pool. Responds with {@code SYSTEM_BUSY}
     * if the pool's queue is full.
     */
    public void read(RemotingChannel channel, RemotingCommand request, Runnable task) {
        refuseUnless(readers.execute(guarded(channel, request, task)), channel, request);
    }

    /**
     * Runs a task that responds with messages. Works like {@link #read}, but defers the task until
     * flow control has memory for the response.
     */
    public void readMessages(RemotingChannel channel, RemotingCommand request, Runnable task) {
        refuseUnless(
                channel.flow().defer(readers::execute, guarded(channel, request, task)),
                channel,
                request);
    }

    private static Runnable guarded(
            RemotingChannel channel, RemotingCommand request, Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (WireException e) {
                ClientCompatibility.fail(
                        channel, request, e.responseCode(), String.valueOf(e.getMessage()));
            } catch (RuntimeException e) {
                LOG.error("{} failed", request, e);
                ClientCompatibility.fail(
                        channel,
                        request,
                        ResponseCode.SYSTEM_ERROR,
                        "reading failed: " + e.getMessage());
            }
        };
    }

    private static void refuseUnless(
            boolean isAccepted, RemotingChannel channel, RemotingCommand request) {
        if (!isAccepted) {
            ClientCompatibility.fail(
                    channel, request, ResponseCode.SYSTEM_BUSY, "too many queued disk reads");
        }
    }

    /** Encodes a host as its IPv4 or IPv6 address followed by the port. */
    public static ByteBuffer hostBytes(HostAddress host) {
        byte[] address = host.toSocketAddress().getAddress().getAddress();
        return ByteBuffer.allocate(address.length + Integer.BYTES)
                .put(address)
                .putInt(host.port())
                .flip();
    }
}
