package io.waystation.broker.acl;

import io.waystation.broker.group.Names;
import io.waystation.spi.access.ClientRights;
import io.waystation.spi.access.Permission;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.BatchAck;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.QueryAssignmentRequest;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.jms.JmsOperation;

import java.util.stream.Stream;

/**
 * What each request takes of a client user who is not an administrator. What is not named here, an
 * unknown request too, is for administrators.
 */
final class RequestPermissions {
    private static final String NOTHING = "";

    private RequestPermissions() {}

    /** What a user lacks for a request, for people; empty: nothing. */
    static String lacking(ClientRights user, RemotingCommand request) {
        if (JmsOperation.of(request.code()) != null) {
            // The JMS service checks permissions: they depend on its state, such as a
            // subscription's topic.
            return NOTHING;
        }
        return switch (request.code()) {
            case RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE ->
                    toWrite(user, SendRequestHeader.topic(request));
            case RequestCode.RECALL_MESSAGE -> toWrite(user, request.requiredText("topic"));
            case RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.NOTIFICATION,
                    RequestCode.QUERY_CONSUMER_OFFSET,
                    RequestCode.UPDATE_CONSUMER_OFFSET ->
                    toConsume(
                            user,
                            request.requiredText("consumerGroup"),
                            request.requiredText("topic"));
            case RequestCode.CONSUMER_SEND_MSG_BACK ->
                    toConsume(
                            user,
                            request.requiredText("group"),
                            request.requiredText("originTopic"));
            case RequestCode.QUERY_ASSIGNMENT -> {
                QueryAssignmentRequest asked = QueryAssignmentRequest.decode(request.bodyBytes());
                yield toConsume(user, asked.consumerGroup(), asked.topic());
            }
            case RequestCode.GET_MAX_OFFSET,
                    RequestCode.GET_MIN_OFFSET,
                    RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                    RequestCode.GET_EARLIEST_MSG_STORETIME,
                    RequestCode.QUERY_MESSAGE ->
                    toRead(user, request.requiredText("topic"));
            case RequestCode.ACK_MESSAGE,
                    RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                    RequestCode.GET_CONSUMER_LIST_BY_GROUP ->
                    toJoin(user, request.requiredText("consumerGroup"));
            case RequestCode.BATCH_ACK_MESSAGE ->
                    first(
                            BatchAck.decode(request.bodyBytes()).stream()
                                    .map(ack -> toJoin(user, ack.consumerGroup())));
            case RequestCode.LOCK_BATCH_MQ, RequestCode.UNLOCK_BATCH_MQ ->
                    toJoin(user, LockBatchRequest.decode(request.bodyBytes()).consumerGroup());
            case RequestCode.HEART_BEAT ->
                    first(
                            HeartbeatData.decode(request.bodyBytes()).consumers().stream()
                                    .flatMap(consumer -> toSubscribe(user, consumer)));
            case RequestCode.UNREGISTER_CLIENT -> {
                String group = request.optionalText("consumerGroup");
                yield group == null ? NOTHING : toJoin(user, group);
            }
            // Ends and answers are of what their sender was asked or has sent.
            case RequestCode.END_TRANSACTION,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    RequestCode.CHECK_CLIENT_CONFIG ->
                    NOTHING;
            default ->
                    "client user "
                            + user.accessKey()
                            + " is not an administrator, which "
                            + RequestCode.describe(request.code())
                            + " requires";
        };
    }

    /** What any client with message trace may write, and what goes to a consumer group again. */
    private static String toWrite(ClientRights user, String topic) {
        return topic.equals(Names.TRACE_TOPIC) ? NOTHING : ofTopic(user, topic, Permission.PUB);
    }

    private static String toRead(ClientRights user, String topic) {
        return ofTopic(user, topic, Permission.SUB);
    }

    private static String toConsume(ClientRights user, String group, String topic) {
        return first(Stream.of(toJoin(user, group), toRead(user, topic)));
    }

    private static Stream<String> toSubscribe(ClientRights user, ConsumerData consumer) {
        return Stream.concat(
                Stream.of(toJoin(user, consumer.groupName())),
                consumer.subscriptions().stream()
                        .map(subscription -> toRead(user, subscription.topic())));
    }

    private static String first(Stream<String> lacking) {
        return lacking.filter(text -> !text.isEmpty()).findFirst().orElse(NOTHING);
    }

    /** Retries and dead letters are their group's, for whoever consumes in it. */
    private static String ofTopic(ClientRights user, String topic, Permission needed) {
        if (Names.isRetry(topic)) {
            return toJoin(user, Names.groupOfRetryTopic(topic));
        }
        if (Names.isDeadLetter(topic)) {
            return toJoin(user, topic.substring(Names.DEAD_LETTER_PREFIX.length()));
        }
        return user.topics().of(topic).includes(needed)
                ? NOTHING
                : lacks(user, needed, "topic", topic);
    }

    private static String toJoin(ClientRights user, String group) {
        return user.groups().of(group).includes(Permission.SUB)
                ? NOTHING
                : lacks(user, Permission.SUB, "consumer group", group);
    }

    private static String lacks(ClientRights user, Permission needed, String of, String name) {
        return "client user %s lacks %s on %s %s"
                .formatted(user.accessKey(), needed, of, Names.printable(name));
    }
}
