package io.waystation.broker.acl;

import io.waystation.broker.group.format.Names;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.BatchAck;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.QueryAssignmentRequest;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.jms.JmsOperation;

import java.util.stream.Stream;

/**
 * Maps each request to the permissions that a non-administrator needs for it. Requests that are not
 * listed here, including unknown ones, are restricted to administrators.
 */
final class RequestPermissions {
    private static final String ALLOWED = "";

    private RequestPermissions() {}

    /**
     * Returns a readable description of the permission that the user lacks for the request, or an
     * empty string if the request is allowed.
     */
    static String missingPermission(ClientRights user, RemotingCommand request) {
        if (JmsOperation.of(request.code()) != null) {
            // Allow JMS requests here, because the JMS service checks their permissions itself. The
            // required permission depends on data that only that service has, such as a
            // subscription's topic.
            return ALLOWED;
        }
        return switch (request.code()) {
            case RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE ->
                    checkSend(user, request);
            case RequestCode.RECALL_MESSAGE -> checkWrite(user, request.requiredText("topic"));
            case RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.NOTIFICATION,
                    WaystationRequestCode.GET_BACKLOG,
                    RequestCode.QUERY_CONSUMER_OFFSET,
                    RequestCode.UPDATE_CONSUMER_OFFSET ->
                    checkConsume(
                            user,
                            request.requiredText("consumerGroup"),
                            request.requiredText("topic"));
            case RequestCode.CONSUMER_SEND_MSG_BACK ->
                    checkConsume(
                            user,
                            request.requiredText("group"),
                            request.requiredText("originTopic"));
            case RequestCode.QUERY_ASSIGNMENT -> {
                QueryAssignmentRequest query = QueryAssignmentRequest.decode(request.bodyBytes());
                yield checkConsume(user, query.consumerGroup(), query.topic());
            }
            case RequestCode.GET_MAX_OFFSET,
                    RequestCode.GET_MIN_OFFSET,
                    RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                    RequestCode.GET_EARLIEST_MSG_STORETIME,
                    RequestCode.QUERY_MESSAGE ->
                    checkRead(user, request.requiredText("topic"));
            case RequestCode.ACK_MESSAGE, RequestCode.CHANGE_MESSAGE_INVISIBLETIME ->
                    checkProgress(
                            user,
                            request.requiredText("consumerGroup"),
                            request.requiredText("topic"));
            case WaystationRequestCode.KEEP_DELIVERIES, RequestCode.GET_CONSUMER_LIST_BY_GROUP ->
                    checkGroup(user, request.requiredText("consumerGroup"));
            case RequestCode.BATCH_ACK_MESSAGE ->
                    first(
                            BatchAck.decode(request.bodyBytes()).stream()
                                    .map(ack ->
                                            checkProgress(user, ack.consumerGroup(), ack.topic())));
            case RequestCode.LOCK_BATCH_MQ, RequestCode.UNLOCK_BATCH_MQ ->
                    checkLocks(user, LockBatchRequest.decode(request.bodyBytes()));
            case RequestCode.HEART_BEAT ->
                    checkHeartbeat(user, HeartbeatData.decode(request.bodyBytes()));
            case RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG ->
                    checkGroup(user, request.requiredText("group"));
            case RequestCode.END_TRANSACTION ->
                    checkProducerGroup(user, request.optionalText("producerGroup", ""));
            case RequestCode.UNREGISTER_CLIENT -> {
                String group = request.optionalText("consumerGroup");
                yield first(
                        Stream.of(
                                group == null ? ALLOWED : checkGroup(user, group),
                                checkProducerGroup(
                                        user, request.optionalText("producerGroup", ""))));
            }
            // Replies need no permission: they refer to a message that the client has received.
            case RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    RequestCode.CHECK_CLIENT_CONFIG ->
                    ALLOWED;
            default ->
                    "client user "
                            + user.accessKey()
                            + " is not an administrator, which "
                            + RequestCode.describe(request.code())
                            + " requires";
        };
    }

    /**
     * Checks the permission to publish to a topic. Every client may publish to the message trace
     * topic.
     */
    private static String checkWrite(ClientRights user, String topic) {
        return topic.equals(Names.TRACE_TOPIC) ? ALLOWED : checkTopic(user, topic, Permission.PUB);
    }

    private static String checkSend(ClientRights user, RemotingCommand request) {
        String denial = checkWrite(user, SendRequestHeader.topic(request));
        return denial.isEmpty()
                ? checkProducerGroup(user, SendRequestHeader.producerGroup(request))
                : denial;
    }

    private static String checkHeartbeat(ClientRights user, HeartbeatData heartbeat) {
        return first(
                Stream.concat(
                        heartbeat.consumers().stream()
                                .flatMap(consumer -> checkSubscribe(user, consumer)),
                        heartbeat.producerGroups().stream()
                                .map(group -> checkProducerGroup(user, group))));
    }

    /**
     * Checks the permission to use a producer group. Only the groups that stand for a topic's
     * publishers are restricted. Checks and outcomes also need the topic; see {@link ChannelUser}.
     */
    private static String checkProducerGroup(ClientRights user, String group) {
        String prefix = io.waystation.wire.message.Names.PUBLISHERS_PREFIX;
        return group.startsWith(prefix)
                ? checkWrite(user, group.substring(prefix.length()))
                : ALLOWED;
    }

    private static String checkRead(ClientRights user, String topic) {
        return checkTopic(user, topic, Permission.SUB);
    }

    private static String checkConsume(ClientRights user, String group, String topic) {
        return first(Stream.of(checkGroup(user, group), checkRead(user, topic)));
    }

    /**
     * The name of a POP retry topic does not always tell its group, and needs no right of its own.
     */
    private static String checkProgress(ClientRights user, String group, String topic) {
        return Names.isRetry(topic) ? checkGroup(user, group) : checkConsume(user, group, topic);
    }

    private static String checkLocks(ClientRights user, LockBatchRequest locks) {
        String group = locks.consumerGroup();
        return first(
                Stream.concat(
                        Stream.of(checkGroup(user, group)),
                        locks.queues().stream()
                                .map(queue -> checkProgress(user, group, queue.topic()))));
    }

    private static Stream<String> checkSubscribe(ClientRights user, ConsumerData consumer) {
        return Stream.concat(
                Stream.of(checkGroup(user, consumer.groupName())),
                consumer.subscriptions().stream()
                        .map(subscription -> checkRead(user, subscription.topic())));
    }

    private static String first(Stream<String> denials) {
        return denials.filter(text -> !text.isEmpty()).findFirst().orElse(ALLOWED);
    }

    /**
     * Checks a permission on a topic. Retry and dead-letter topics require the permission to
     * consume in their consumer group instead.
     */
    static String checkTopic(ClientRights user, String topic, Permission needed) {
        if (Names.isRetry(topic)) {
            return checkGroup(user, Names.groupOfRetryTopic(topic));
        }
        if (Names.isDeadLetter(topic)) {
            return checkGroup(user, topic.substring(Names.DEAD_LETTER_PREFIX.length()));
        }
        return user.topics().of(topic).includes(needed)
                ? ALLOWED
                : denial(user, needed, "topic", topic);
    }

    private static String checkGroup(ClientRights user, String group) {
        return user.groups().of(group).includes(Permission.SUB)
                ? ALLOWED
                : denial(user, Permission.SUB, "consumer group", group);
    }

    private static String denial(
            ClientRights user, Permission needed, String resourceType, String name) {
        return "client user %s lacks %s on %s %s"
                .formatted(user.accessKey(), needed, resourceType, Names.printable(name));
    }
}
