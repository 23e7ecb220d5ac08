package io.waystation.management.security.quota;

import io.waystation.internal.access.ClientKeys;
import io.waystation.internal.access.RateLimit;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.core.connect.Topic;
import io.waystation.spi.text.Text;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The rate limit of a client user or a consumer group in a topic, and a consumer group's alarm
 * thresholds there. A number of 0 is not in force. Immutable.
 *
 * @param name a client user or {@code *} for {@code SEND}; a consumer group for {@code CONSUME}
 * @param topic a topic, or {@code *} for all topics together; for {@code SEND} also a JMS
 *     destination
 * @param messagesPerSecond the rate limit in each broker group
 * @param backlogMessages the lag, over all broker groups, at which an alarm is raised
 * @param delaySeconds the age of the oldest unconsumed message at which an alarm is raised
 */
public record Quota(
        Kind kind,
        String name,
        String topic,
        int messagesPerSecond,
        int backlogMessages,
        int delaySeconds) {
    /** The largest value of each number. */
    public static final int VALUE_MAX = 1_000_000_000;

    /** The names of JMS destinations that the stored form and the metric labels can hold. */
    private static final Pattern JMS_NAME = Pattern.compile("[\\w.%|/:$@-]{1,255}");

    /** The activity that a quota covers. */
    public enum Kind {
        SEND,
        CONSUME;

        RateLimit.Kind limited() {
            return this == SEND ? RateLimit.Kind.SEND : RateLimit.Kind.CONSUME;
        }
    }

    /** Returns the identity of this quota, which is also the key of its rate limit. */
    public String key() {
        return key(kind, name, topic);
    }

    /** Returns the identity of the quota with these components. */
    public static String key(Kind kind, String name, String topic) {
        return RateLimit.key(kind.limited(), name, topic);
    }

    public boolean hasThreshold() {
        return backlogMessages > 0 || delaySeconds > 0;
    }

    String describe() {
        return "messagesPerSecond=%d backlogMessages=%d delaySeconds=%d"
                .formatted(messagesPerSecond, backlogMessages, delaySeconds);
    }

    /** Throws a {@link ManagementException} (INVALID) unless this quota can be stored. */
    public void check() {
        require(
                isNameValid(),
                kind == Kind.SEND
                        ? Text.of(
                                        "QUOTA_USER",
                                        "A sender's rate limit needs the access key of a client"
                                                + " user, or *")
                                .at("name")
                        : Text.of(
                                        "QUOTA_GROUP",
                                        "A consumer group's rate limit needs the name of a consumer"
                                                + " group")
                                .at("name"));
        require(
                topic.equals(RateLimit.ANY) || (isTopicValid() && Topic.isUserTopic(topic)),
                Text.of("QUOTA_TOPIC", "A rate limit needs the name of an application topic, or *")
                        .at("topic"));
        require(
                Stream.of(messagesPerSecond, backlogMessages, delaySeconds)
                        .allMatch(value -> value >= 0 && value <= VALUE_MAX),
                Text.of("QUOTA_RANGE", "The numbers of a rate limit must be 0 to {0}", VALUE_MAX));
        require(
                kind == Kind.CONSUME || !hasThreshold(),
                Text.of(
                        "QUOTA_THRESHOLDS",
                        "Only a consumer group's rate limit can have alarm thresholds"));
        require(
                messagesPerSecond > 0 || hasThreshold(),
                Text.of(
                                "QUOTA_EMPTY",
                                "A rate limit needs a rate or a threshold; delete it to remove"
                                        + " both")
                        .at("messagesPerSecond"));
    }

    private boolean isTopicValid() {
        return Topic.isValidName(topic) || (kind == Kind.SEND && JMS_NAME.matcher(topic).matches());
    }

    private boolean isNameValid() {
        if (kind == Kind.CONSUME) {
            return ConsumerGroup.isValidName(name);
        }
        try {
            ClientKeys.checkAccessKey(name);
            return true;
        } catch (IllegalArgumentException e) {
            return name.equals(RateLimit.ANY);
        }
    }

    private static void require(boolean condition, Text message) {
        if (!condition) {
            throw new ManagementException(Reason.INVALID, message);
        }
    }
}
