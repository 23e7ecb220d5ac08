package io.waystation.nameserver;

import io.waystation.wire.message.Names;

/** Classifies topics by their names. */
final class TopicNames {
    private static final String REPLY_TOPIC_SUFFIX = "_" + Names.REPLY_SUFFIX;

    private TopicNames() {}

    /**
     * Returns whether the name is that of a consumer group's retry topic. Such a topic needs a
     * route before it exists: consumers request the route at startup, before the heartbeat that
     * creates the topic, and do not retry for 30 seconds.
     */
    static boolean isRetry(String topic) {
        return Names.isRetryTopic(topic)
                && topic.length() > Names.RETRY_PREFIX.length()
                && Names.topicProblem(topic) == null;
    }

    /** Returns whether tools should list the topic as a system topic. */
    static boolean isSystem(String topic) {
        return Names.isSystemTopic(topic)
                || topic.equals(Names.TRACE_TOPIC)
                || topic.endsWith(REPLY_TOPIC_SUFFIX);
    }
}
