package io.waystation.broker.group.format;

import java.util.Set;
import java.util.TreeSet;

/** Rules of the RocketMQ protocol for names of topics and consumer groups. */
public final class Names {
    public static final String RETRY_PREFIX = "%RETRY%";
    public static final String DEAD_LETTER_PREFIX = "%DLQ%";

    /** The topic whose settings automatically created topics inherit. */
    public static final String TEMPLATE_TOPIC = "TBW102";

    /** The topic that receives half messages whose transaction was never resolved. */
    public static final String DISCARDED_HALF_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";

    /** The topic to which clients send their message trace records. */
    public static final String TRACE_TOPIC = "RMQ_SYS_TRACE_TOPIC";

    private static final int TOPIC_CHARS_MAX = 127;

    /** Maximum length of a consumer group name, which matches the limit of older clients. */
    public static final int GROUP_CHARS_MAX = 255;

    /**
     * Length of the longest POP retry topic name, which combines a consumer group name and a topic
     * name. A name of this length still fits in a state table key.
     */
    private static final int DERIVED_TOPIC_CHARS_MAX =
            RETRY_PREFIX.length() + GROUP_CHARS_MAX + 1 + TOPIC_CHARS_MAX;

    /** Topics that are reserved for the server and that clients may not send to. */
    private static final Set<String> RESERVED_TOPICS =
            Set.of(
                    TEMPLATE_TOPIC,
                    "SCHEDULE_TOPIC_XXXX",
                    "RMQ_SYS_TRANS_HALF_TOPIC",
                    "RMQ_SYS_TRANS_OP_HALF_TOPIC",
                    DISCARDED_HALF_TOPIC,
                    "SELF_TEST_TOPIC",
                    "OFFSET_MOVED_EVENT");

    private Names() {}

    public static boolean isLegalTopic(String topic) {
        return !topic.isEmpty()
                && topic.length()
                        <= (isRetry(topic) || isDeadLetter(topic)
                                ? DERIVED_TOPIC_CHARS_MAX
                                : TOPIC_CHARS_MAX)
                && isLegalText(isRetry(topic) ? topic.replace('+', '_') : topic);
    }

    public static boolean isLegalGroup(String group) {
        return !group.isEmpty() && group.length() <= GROUP_CHARS_MAX && isLegalText(group);
    }

    /** Returns the error text for a name that is not {@linkplain #isLegalGroup legal}. */
    public static String illegalGroup(String group) {
        return "'%s' is not a legal consumer group: 1 to %d letters, digits, %% | _ -"
                .formatted(group, GROUP_CHARS_MAX);
    }

    /**
     * Returns a client-supplied name in a form that is safe for error messages: shortened and
     * without control characters.
     */
    public static String printable(String name) {
        String text = name.length() > 64 ? name.substring(0, 64) + "..." : name;
        return text.replaceAll("[^ -~]", "?");
    }

    public static boolean isRetry(String topic) {
        return topic.startsWith(RETRY_PREFIX);
    }

    public static boolean isDeadLetter(String topic) {
        return topic.startsWith(DEAD_LETTER_PREFIX);
    }

    public static boolean mayBeSentTo(String topic) {
        return !RESERVED_TOPICS.contains(topic);
    }

    /** Returns the names of the system topics, which user topics may not use. */
    public static Set<String> systemTopics() {
        Set<String> topics = new TreeSet<>(RESERVED_TOPICS);
        topics.add(TRACE_TOPIC);
        return topics;
    }

    /**
     * Returns the topic to which request-reply responses are sent. No messages are stored in it.
     */
    public static String replyTopic(String cluster) {
        return cluster + "_REPLY_TOPIC";
    }

    /** Returns the topic that holds the messages to be redelivered to a consumer group. */
    public static String retryTopic(String group) {
        return RETRY_PREFIX + group;
    }

    /**
     * Returns the name of the POP retry topic of the first release, which is only read. The name is
     * ambiguous: different pairs of consumer group and topic can produce the same one.
     */
    public static String popRetryTopic(String group, String topic) {
        return RETRY_PREFIX + group + "_" + topic;
    }

    /**
     * Returns the name of the POP retry topic in RocketMQ's V2 format, which is unique for each
     * pair of consumer group and topic.
     */
    public static String popRetryTopicV2(String group, String topic) {
        return RETRY_PREFIX + group + "+" + topic;
    }

    public static boolean isPopRetryV2(String topic) {
        return isRetry(topic) && topic.indexOf('+') >= 0;
    }

    /** Returns the topic whose retries a POP retry topic in the V2 format holds. */
    public static String topicOfPopRetryV2(String retryTopic) {
        return retryTopic.substring(retryTopic.indexOf('+') + 1);
    }

    /** Returns the consumer group that owns a retry topic. */
    public static String groupOfRetryTopic(String topic) {
        int plus = topic.indexOf('+');
        return topic.substring(RETRY_PREFIX.length(), plus < 0 ? topic.length() : plus);
    }

    /** Returns the topic that holds the messages that a consumer group has failed to process. */
    public static String deadLetterTopic(String group) {
        return DEAD_LETTER_PREFIX + group;
    }

    private static boolean isLegalText(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean isLegal =
                    (c >= 'a' && c <= 'z')
                            || (c >= 'A' && c <= 'Z')
                            || (c >= '0' && c <= '9')
                            || c == '_'
                            || c == '-'
                            || c == '%'
                            || c == '|';
            if (!isLegal) {
                return false;
            }
        }
        return true;
    }
}
