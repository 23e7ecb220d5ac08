package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.consume.OffsetProcessor;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerConsumeStats;
import io.waystation.wire.body.ConsumeOffset;
import io.waystation.wire.body.ConsumeStats;
import io.waystation.wire.body.ConsumeTimeSpan;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.header.ConsumeStatsRequestHeader;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reports the progress and backlog of consumer groups. Disk reads run on reader threads. */
public final class BacklogProcessor {
    private final BrokerContext context;
    private final Sessions sessions;

    public BacklogProcessor(BrokerContext context, Sessions sessions) {
        this.context = context;
        this.sessions = sessions;
    }

    /** Responds with one consumer group's offsets, in one topic or in all of its topics. */
    public void ofGroup(RemotingChannel channel, RemotingCommand request) {
        ConsumeStatsRequestHeader header = ConsumeStatsRequestHeader.decode(request);
        String requestedTopic = header.topic();
        Collection<String> topics =
                requestedTopic == null || requestedTopic.isEmpty()
                        ? topicsOf(header.consumerGroup())
                        : List.of(requested(request, requestedTopic));
        context.read(
                channel,
                request,
                () -> {
                    Map<MessageQueue, ConsumeOffset> offsets = new LinkedHashMap<>();
                    double perSecond = 0;
                    for (String name : topics) {
                        TopicSettings topic = context.view().topic(name);
                        if (topic != null) {
                            offsets.putAll(offsets(header.consumerGroup(), topic));
                            perSecond +=
                                    context.traffic().readPerSecond(name, header.consumerGroup());
                        }
                    }
                    ConsumeStats stats =
                            new ConsumeStats(
                                    perSecond,
                                    acknowledgedPerSecond(header.consumerGroup()),
                                    offsets);
                    channel.respond(
                            request.response(ResponseCode.SUCCESS).withBody(stats.encode()));
                });
    }

    /** RocketMQ's tools also ask the broker groups that lack the topic, and expect no queues. */
    private String requested(RemotingCommand request, String topic) {
        return ClientCompatibility.isOwnClient(request) ? context.topic(topic).name() : topic;
    }

    /** Handles {@link io.waystation.wire.WaystationRequestCode#GET_BACKLOG}. */
    public void ofReader(RemotingChannel channel, RemotingCommand request) {
        String group = request.requiredText("consumerGroup");
        String topic = context.topic(request.requiredText("topic")).name();
        context.read(
                channel,
                request,
                () ->
                        channel.respond(
                                request.response(ResponseCode.SUCCESS)
                                        .add("messages", backlog(group, topic))));
    }

    long backlog(String group, String topic) {
        long messages = 0;
        for (String name :
                List.of(
                        topic,
                        Names.popRetryTopic(group, topic),
                        Names.popRetryTopicV2(group, topic))) {
            TopicSettings settings = context.view().topic(name);
            if (settings != null) {
                messages +=
                        IntStream.of(context.view().queues().ids(settings))
                                .mapToLong(id ->
                                        messagesFrom(
                                                context.view().queue(settings, id),
                                                context.view()
                                                        .queues()
                                                        .unreadFrom(group, settings, id)))
                                .sum();
            }
        }
        return messages;
    }

    /** Responds with the offsets of every consumer group on this broker, per topic. */
    public void ofBroker(RemotingChannel channel, RemotingCommand request) {
        boolean onlyOrdered = request.optionalBoolean("isOrder", false);
        context.read(
                channel,
                request,
                () -> {
                    BrokerConsumeStats all = new BrokerConsumeStats(context.storeHost().toString());
                    for (String group : new TreeSet<>(context.view().groupsWithOffsets())) {
                        for (String name : topicsOf(group)) {
                            TopicSettings topic = context.view().topic(name);
                            if (topic != null && (topic.isOrdered() || !onlyOrdered)) {
                                all.add(
                                        group,
                                        new ConsumeStats(
                                                context.traffic().readPerSecond(name, group),
                                                offsets(group, topic)));
                            }
                        }
                    }
                    channel.respond(request.response(ResponseCode.SUCCESS).withBody(all.encode()));
                });
    }

    private double acknowledgedPerSecond(String group) {
        return isBroadcasting(group) ? -1 : context.traffic().acknowledgements().perSecond(group);
    }

    /** The members of a broadcasting group report no progress to the broker. */
    private boolean isBroadcasting(String group) {
        ConsumerSession session = sessions.consumers(group);
        return session != null
                && !session.isEmpty()
                && session.data().messageModel().equals("BROADCASTING");
    }

    private Map<MessageQueue, ConsumeOffset> offsets(String group, TopicSettings topic) {
        boolean isBroadcasting = isBroadcasting(group);
        Map<MessageQueue, ConsumeOffset> offsets = new LinkedHashMap<>();
        for (int id : context.view().queues().ids(topic)) {
            QueueIndex queue = context.view().queue(topic, id);
            long offset = context.view().queues().unreadFrom(group, topic, id);
            offsets.put(
                    new MessageQueue(topic.name(), context.group(), id),
                    new ConsumeOffset(
                                    // Subtract the number of offsets that hold no message (offset
                                    // gaps),
                                    // because admin tools compute the backlog as broker offset
                                    // minus
                                    // consumer offset.
                                    queue.nextOffset() - queue.holesFrom(offset),
                                    offset,
                                    offset,
                                    storeTime(queue, queue.before(offset)))
                            .withLag(isBroadcasting ? -1 : messagesFrom(queue, offset)));
        }
        return offsets;
    }

    /** Responds with a consumer group's time lag in each queue of a topic. */
    public void timeSpan(RemotingChannel channel, RemotingCommand request) {
        TopicSettings topic = context.topic(request.requiredText("topic"));
        String group = request.requiredText("group");
        context.read(
                channel,
                request,
                () -> {
                    List<ConsumeTimeSpan> spans = new ArrayList<>();
                    for (int id : context.view().queues().ids(topic)) {
                        spans.add(timeSpan(group, topic, id));
                    }
                    channel.respond(
                            request.response(ResponseCode.SUCCESS)
                                    .withBody(ConsumeTimeSpan.encode(spans)));
                });
    }

    private ConsumeTimeSpan timeSpan(String group, TopicSettings topic, int queueId) {
        QueueIndex queue = context.view().queue(topic, queueId);
        long offset =
                Math.max(
                        queue.minOffset(),
                        context.view().queues().unreadFrom(group, topic, queueId));
        long firstMs = storeTime(queue, queue.minOffset());
        boolean isBehind = offset < queue.nextOffset();
        return new ConsumeTimeSpan(
                new MessageQueue(topic.name(), context.group(), queueId),
                firstMs,
                storeTime(queue, queue.before(queue.nextOffset())),
                offset > queue.minOffset() ? storeTime(queue, queue.before(offset)) : firstMs,
                isBehind ? context.clock().wallMs() - storeTime(queue, offset) : 0);
    }

    /** Returns the topics that a consumer group subscribes to, or has offsets or retries in. */
    Set<String> topicsOf(String group) {
        Set<String> topics = new TreeSet<>();
        ConsumerSession session = sessions.consumers(group);
        if (session != null) {
            session.data().subscriptions().forEach(each -> topics.add(each.topic()));
        }
        for (long queue : context.view().offsets(group).keySet()) {
            TopicSettings topic = context.view().topicOf(queue);
            if (topic != null && context.view().queues().contains(topic, (int) queue)) {
                topics.add(topic.name());
            }
        }
        // A group gets an offset in a retry topic only when it receives the first retry.
        for (String topic : List.copyOf(topics)) {
            Stream.of(Names.popRetryTopic(group, topic), Names.popRetryTopicV2(group, topic))
                    .filter(retries -> context.view().topic(retries) != null)
                    .forEach(topics::add);
        }
        return topics;
    }

    /** Returns the number of messages that a queue still holds at or after an offset. */
    static long messagesFrom(QueueIndex queue, long offset) {
        long from = Math.max(offset, queue.minOffset());
        return Math.max(0, queue.nextOffset() - from - queue.holesFrom(from));
    }

    /** Returns the store time of the message at an offset, or 0 if there is none. */
    static long storeTime(QueueIndex queue, long offset) {
        if (offset < queue.minOffset()) {
            return 0;
        }
        return Math.max(0, OffsetProcessor.at(queue, offset, StoredMessage::storeTimestamp));
    }
}
