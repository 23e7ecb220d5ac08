package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.CompletionBarrier;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.metadata.TopicCommands;
import io.waystation.broker.group.retention.RetentionControl;
import io.waystation.broker.group.retention.Unread;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.DataVersion;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.RetryDelays;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.header.CreateTopicRequestHeader;
import io.waystation.wire.header.DeleteGroupRequestHeader;
import io.waystation.wire.header.SettingsVersion;
import io.waystation.wire.header.TopicRequestHeader;
import io.waystation.wire.net.RemotingChannel;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Handles the admin requests that create, update, delete and list topics and consumer groups. Runs
 * on I/O threads.
 */
public final class SettingsProcessor {
    private static final int PERMISSIONS =
            TopicSettings.READ | TopicSettings.WRITE | TopicSettings.INHERIT;

    private static final int LIST_MAX = 1_000;

    private final BrokerContext context;
    private final TopicCommands topicCommands;
    private final RetentionControl retention;

    public SettingsProcessor(
            BrokerContext context, TopicCommands topicCommands, RetentionControl retention) {
        this.context = context;
        this.topicCommands = topicCommands;
        this.retention = retention;
    }

    public void putTopic(RemotingChannel channel, RemotingCommand request) {
        CreateTopicRequestHeader header = CreateTopicRequestHeader.decode(request);
        if (request.has(WaystationRequestCode.UNLESS_WEAKER_FIELD)
                && context.replica().isMaster()
                && context.view().topic(header.topic()) == null
                && context.durability().isWeaker()) {
            channel.respond(
                    request.response(ResponseCode.SUCCESS)
                            .add(WaystationRequestCode.SKIPPED_FIELD, true));
            return;
        }
        int attributes =
                TopicAttributes.bits(
                        context.view().topic(header.topic()),
                        TopicAttributes.parse(header.attributes()));
        TopicSettings topic =
                new TopicSettings(
                        header.topic(),
                        0,
                        header.readQueueNums(),
                        header.writeQueueNums(),
                        checkedPermissions(header.topic(), header.perm()) | attributes,
                        header.topicSysFlag(),
                        header.order());
        put(topic, request, Refusals.responder(channel, request));
    }

    /** RocketMQ's tools cannot confirm anything, so their changes must hide no unread message. */
    private void put(TopicSettings topic, RemotingCommand request, Completion completion) {
        TopicSettings now = context.view().topic(topic.name());
        if (now == null
                || topic.readableQueues() >= now.readableQueues()
                || request.optionalBoolean(WaystationRequestCode.ACCEPT_LOSS_FIELD, false)) {
            topicCommands.putTopic(topic, new TopicReply(completion));
            return;
        }
        retention.previewTopic(
                topic,
                new Reply<>() {
                    @Override
                    public void done(Unread hidden) {
                        if (hidden.messages() == 0) {
                            topicCommands.putTopic(topic, new TopicReply(completion));
                        } else {
                            refused(hides(topic, hidden));
                        }
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        completion.refused(refusal);
                    }
                });
    }

    private static Refusal hides(TopicSettings topic, Unread hidden) {
        String option = topic.isReadable() ? "--queues " + topic.readQueues() : "--readable=false";
        return new Refusal(
                Refusal.Reason.NO_PERMISSION,
                "the change would hide unread messages: %s. Consume them, or accept that with 'waystation topic create %s %s --yes'"
                        .formatted(hidden.describe(), topic.name(), option));
    }

    /**
     * Creates or updates a list of topics. The operation is not atomic: if one topic is refused,
     * others may still be applied.
     */
    public void putTopics(RemotingChannel channel, RemotingCommand request) {
        List<TopicSettings> topics =
                TopicConfig.decodeList(request.bodyBytes()).stream().map(this::settings).toList();
        Completion barrier = barrier(topics.size(), channel, request);
        topics.forEach(topic -> put(topic, request, barrier));
    }

    private TopicSettings settings(TopicConfig config) {
        String topic = config.topicName();
        return new TopicSettings(
                topic,
                0,
                config.readQueueNums(),
                config.writeQueueNums(),
                checkedPermissions(topic, config.perm())
                        | TopicAttributes.bits(context.view().topic(topic), config.attributes()),
                0,
                config.order());
    }

    private static int checkedPermissions(String topic, int permissions) {
        if (!Names.mayBeSentTo(topic)) {
            throw Refusals.systemTopic(topic);
        }
        if ((permissions & ~PERMISSIONS) != 0) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "perm must be a sum of 4 (read), 2 (write) and 1 (inherit)");
        }
        return permissions;
    }

    private static Completion barrier(int count, RemotingChannel channel, RemotingCommand request) {
        if (count < 1 || count > LIST_MAX) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "a list must have 1 to " + LIST_MAX + " entries");
        }
        return new CompletionBarrier(count, Refusals.responder(channel, request));
    }

    public void deleteTopic(RemotingChannel channel, RemotingCommand request) {
        String topic = TopicRequestHeader.decode(request).topic();
        topicCommands.deleteTopic(topic, Refusals.responder(channel, request));
    }

    public void topic(RemotingChannel channel, RemotingCommand request) {
        TopicSettings topic = context.topic(TopicRequestHeader.decode(request).topic());
        channel.respond(request.response(ResponseCode.SUCCESS).withBody(config(topic).encode()));
    }

    public void topics(RemotingChannel channel, RemotingCommand request) {
        table(
                channel,
                request,
                version -> {
                    Map<String, TopicConfig> configs = new TreeMap<>();
                    context.view()
                            .topics()
                            .forEach(topic -> configs.put(topic.name(), config(topic)));
                    return TopicConfig.encodeTable(configs, version);
                });
    }

    /**
     * Responds with the settings of all topics or of all consumer groups. The body is omitted if
     * the client already has the current version.
     */
    private void table(
            RemotingChannel channel, RemotingCommand request, Function<DataVersion, byte[]> body) {
        long version = context.view().settingsVersion();
        RemotingCommand response = request.response(ResponseCode.SUCCESS);
        String known = request.optionalText(SettingsVersion.KNOWN);
        if (known != null) {
            response.add(SettingsVersion.NOW, version);
        }
        channel.respond(
                Long.toString(version).equals(known)
                        ? response
                        : response.withBody(
                                body.apply(new DataVersion(0, context.clock().wallMs(), version))));
    }

    public void systemTopics(RemotingChannel channel, RemotingCommand request) {
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .withBody(NameList.topics(Names.systemTopics())));
    }

    public void putGroup(RemotingChannel channel, RemotingCommand request) {
        topicCommands.putGroup(
                settings(SubscriptionGroupConfig.decode(request.bodyBytes())),
                Refusals.responder(channel, request));
    }

    public void putGroups(RemotingChannel channel, RemotingCommand request) {
        List<ConsumerGroupSettings> groups =
                SubscriptionGroupConfig.decodeList(request.bodyBytes()).stream()
                        .map(this::settings)
                        .toList();
        Completion barrier = barrier(groups.size(), channel, request);
        groups.forEach(group -> topicCommands.putGroup(group, barrier));
    }

    private ConsumerGroupSettings settings(SubscriptionGroupConfig config) {
        ConsumerGroupSettings before = context.view().group(config.groupName());
        ConsumerGroupSettings defaults =
                before == null ? ConsumerGroupSettings.defaults(config.groupName()) : before;
        return new ConsumerGroupSettings(
                config.groupName(),
                config.consumeEnable(),
                config.consumeFromMinEnable(),
                config.consumeBroadcastEnable(),
                config.consumeMessageOrderly(),
                Math.max(1, config.retryQueueNums()),
                config.retryMaxTimes(),
                config.notifyConsumerIdsChangedEnable(),
                defaults.consumeTimeoutMinutes(),
                defaults.systemFlag(),
                retryDelays(config.retryDelaysMs()),
                0);
    }

    private List<Long> retryDelays(List<Long> requestedMs) {
        String problem = RetryDelays.problem(requestedMs);
        if (problem != null) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, problem);
        }
        return requestedMs;
    }

    public void deleteGroup(RemotingChannel channel, RemotingCommand request) {
        DeleteGroupRequestHeader header = DeleteGroupRequestHeader.decode(request);
        topicCommands.deleteGroup(
                header.groupName(), header.cleanOffset(), Refusals.responder(channel, request));
    }

    public void group(RemotingChannel channel, RemotingCommand request) {
        String name = request.requiredText("group");
        // Create a missing consumer group as RocketMQ does, because its proxy relies on that.
        // Waystation's own client is exempt, because it uses this request to test whether a group
        // exists.
        if (context.view().group(name) != null || ClientCompatibility.isOwnClient(request)) {
            channel.respond(groupResponse(request, name));
            return;
        }
        topicCommands.ensureGroup(
                name,
                new Completion() {
                    @Override
                    public void committed() {
                        channel.respond(groupResponse(request, name));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        channel.respond(Refusals.response(request, refusal));
                    }
                });
    }

    private RemotingCommand groupResponse(RemotingCommand request, String name) {
        ConsumerGroupSettings group = context.view().group(name);
        return group == null
                ? request.response(
                        ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                        "consumer group " + Names.printable(name) + " does not exist")
                : request.response(ResponseCode.SUCCESS).withBody(config(group).encode());
    }

    public void groups(RemotingChannel channel, RemotingCommand request) {
        table(
                channel,
                request,
                version -> {
                    Map<String, SubscriptionGroupConfig> configs = new TreeMap<>();
                    context.view()
                            .groups()
                            .forEach(group -> configs.put(group.name(), config(group)));
                    return SubscriptionGroupConfig.encodeTable(configs, version);
                });
    }

    private static TopicConfig config(TopicSettings topic) {
        TopicConfig config =
                new TopicConfig(
                        topic.name(),
                        topic.readQueues(),
                        topic.writeQueues(),
                        topic.permissions() & PERMISSIONS,
                        topic.isOrdered());
        return TopicAttributes.addTo(config.withSystemFlag(topic.systemFlag()), topic);
    }

    /**
     * Converts a consumer group's settings to RocketMQ's configuration object by formatting and
     * parsing JSON. A valid group name needs no escaping.
     */
    private static SubscriptionGroupConfig config(ConsumerGroupSettings group) {
        String json =
                """
                {"groupName":"%s","consumeEnable":%s,"consumeFromMinEnable":%s,\
                "consumeBroadcastEnable":%s,"consumeMessageOrderly":%s,"retryQueueNums":%d,\
                "notifyConsumerIdsChangedEnable":%s}\
                """
                        .formatted(
                                group.name(),
                                group.isEnabled(),
                                group.isFromMinEnabled(),
                                group.mayBroadcast(),
                                group.isOrderly(),
                                group.retryQueues(),
                                group.notifiesChanges());
        return SubscriptionGroupConfig.decode(json.getBytes(StandardCharsets.UTF_8))
                .withRetries(group.retriesMax(), group.retryDelaysMs());
    }

    private record TopicReply(Completion completion) implements Reply<TopicSettings> {
        @Override
        public void done(TopicSettings result) {
            completion.committed();
        }

        @Override
        public void refused(Refusal refusal) {
            completion.refused(refusal);
        }
    }
}
