package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Member;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ClientConnection;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicStatsTable;
import io.waystation.wire.header.ConsumerGroupHeader;
import io.waystation.wire.header.TopicRequestHeader;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.trace.SubscriptionMatch;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Reports statistics and connections of topics, producers and consumer groups to admin tools. Runs
 * on I/O and reader threads.
 */
public final class StatisticsProcessor {
    private final BrokerContext context;
    private final Sessions sessions;
    private final BacklogProcessor backlogs;

    public StatisticsProcessor(
            BrokerContext context, Sessions sessions, BacklogProcessor backlogs) {
        this.context = context;
        this.sessions = sessions;
        this.backlogs = backlogs;
    }

    public void topic(RemotingChannel channel, RemotingCommand request) {
        TopicSettings topic = context.topic(TopicRequestHeader.decode(request).topic());
        context.read(
                channel,
                request,
                () -> {
                    Map<MessageQueue, TopicOffset> offsets = new LinkedHashMap<>();
                    for (int id : context.view().queues().ids(topic)) {
                        QueueIndex queue = context.view().queue(topic, id);
                        long min = queue.minOffset();
                        long max = queue.nextOffset();
                        offsets.put(
                                name(topic, id),
                                new TopicOffset(
                                        min,
                                        max,
                                        BacklogProcessor.storeTime(queue, queue.before(max)),
                                        queue.holesFrom(min)));
                    }
                    channel.respond(
                            request.response(ResponseCode.SUCCESS)
                                    .withBody(
                                            new TopicStatsTable(
                                                            context.traffic()
                                                                    .storedPerSecond(topic.name()),
                                                            offsets)
                                                    .encode()));
                });
    }

    public void consumers(RemotingChannel channel, RemotingCommand request) {
        String group = ConsumerGroupHeader.decode(request).consumerGroup();
        ConsumerSession session = sessions.consumers(group);
        if (session == null || session.isEmpty()) {
            throw new WireException(
                    ResponseCode.CONSUMER_NOT_ONLINE,
                    "consumer group " + Names.printable(group) + " is not online");
        }
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .withBody(
                                ClientConnection.encodeConsumers(
                                        connections(session.members()), session.data())));
    }

    public void producers(RemotingChannel channel, RemotingCommand request) {
        String group = request.requiredText("producerGroup");
        Collection<Member> members = sessions.producerSessions().producers(group);
        if (members.isEmpty()) {
            throw new WireException(
                    ResponseCode.SYSTEM_ERROR,
                    "producer group " + Names.printable(group) + " is not online");
        }
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .withBody(ClientConnection.encodeProducers(connections(members))));
    }

    public void allProducers(RemotingChannel channel, RemotingCommand request) {
        Map<String, List<ClientConnection>> groups = new TreeMap<>();
        for (String group : sessions.producerSessions().producerGroups()) {
            groups.put(group, connections(sessions.producerSessions().producers(group)));
        }
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .withBody(ClientConnection.encodeProducerTable(groups)));
    }

    public void subscription(RemotingChannel channel, RemotingCommand request) {
        String group = request.requiredText("group");
        String topic = request.requiredText("topic");
        ConsumerSession session = sessions.consumers(group);
        ConsumerSession.Subscription found = session == null ? null : session.subscription(topic);
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .withBody(
                                SubscriptionData.encodeAnswer(
                                        group, topic, found == null ? null : found.data())));
    }

    public void consumersOfTopic(RemotingChannel channel, RemotingCommand request) {
        String name = TopicRequestHeader.decode(request).topic();
        if (context.view().topic(name) == null && !ClientCompatibility.isOwnClient(request)) {
            // As in RocketMQ, whose tools may ask a broker group that lacks the topic.
            channel.respond(
                    request.response(ResponseCode.SUCCESS)
                            .withBody(NameList.groups(sessions.subscribers(name))));
            return;
        }
        TopicSettings topic = context.topic(name);
        Set<String> groups = new TreeSet<>(sessions.subscribers(topic.name()));
        int[] ids = context.view().queues().ids(topic);
        for (String group : context.view().groupsWithOffsets()) {
            for (int id : ids) {
                if (context.view().offset(group, topic.queue(id)) >= 0) {
                    groups.add(group);
                    break;
                }
            }
        }
        long position = request.optionalLong(WaystationRequestCode.POSITION_FIELD, -1);
        if (position < 0) {
            channel.respond(
                    request.response(ResponseCode.SUCCESS).withBody(NameList.groups(groups)));
            return;
        }
        context.read(
                channel,
                request,
                () -> {
                    List<SubscriptionMatch> matches =
                            new SubscriptionMatcher(context, sessions)
                                    .match(topic.name(), position, groups);
                    channel.respond(
                            request.response(ResponseCode.SUCCESS)
                                    .withBody(SubscriptionMatch.encode(matches)));
                });
    }

    public void topicsOfConsumer(RemotingChannel channel, RemotingCommand request) {
        String group = request.requiredText("group");
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .withBody(NameList.topics(backlogs.topicsOf(group))));
    }

    private MessageQueue name(TopicSettings topic, int queueId) {
        return new MessageQueue(topic.name(), context.group(), queueId);
    }

    private static List<ClientConnection> connections(Collection<Member> members) {
        return members.stream()
                .map(member ->
                        new ClientConnection(
                                member.clientId(),
                                HostAddress.of(member.channel().remoteAddress()).toString(),
                                member.language(),
                                member.version()))
                .toList();
    }
}
