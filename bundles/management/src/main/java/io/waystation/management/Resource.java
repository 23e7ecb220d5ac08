package io.waystation.management;

import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.Names;

/** What an action concerns, which decides whether a role that is limited to names permits it. */
public record Resource(Kind kind, String name) {

    /** Everything that belongs to no application. No name pattern matches it. */
    public static final Resource CLUSTER = new Resource(Kind.CLUSTER, "");

    /** The console's own consumer group, whose offsets mark the dead letters of all groups. */
    public static final String CONSOLE_GROUP = Deduplication.EXEMPT_GROUP;

    /** Selects the patterns of a role that apply. */
    public enum Kind {
        /** A topic or a JMS destination. They share their patterns, as they do for client users. */
        TOPIC,
        GROUP,
        CLUSTER
    }

    /**
     * Returns a topic. Retries and dead letters belong to their consumer group, and the topics that
     * hold data of all applications to the cluster.
     */
    public static Resource topic(String name) {
        if (Names.isDlqTopic(name)) {
            return group(name.substring(Names.DLQ_PREFIX.length()));
        }
        if (Names.isRetryTopic(name)) {
            // A POP retry topic may continue with a plus sign and the original topic.
            return group(name.substring(Names.RETRY_PREFIX.length()).split("\\+", 2)[0]);
        }
        boolean isShared =
                Names.isSystemTopic(name)
                        || name.equals(Names.TRACE_TOPIC)
                        || name.endsWith("_" + Names.REPLY_SUFFIX);
        return isShared ? CLUSTER : new Resource(Kind.TOPIC, name);
    }

    /** Returns a consumer group. */
    public static Resource group(String name) {
        return name.equals(CONSOLE_GROUP) ? CLUSTER : new Resource(Kind.GROUP, name);
    }

    /** Returns a JMS queue or topic. */
    public static Resource destination(String name) {
        return new Resource(Kind.TOPIC, name);
    }
}
