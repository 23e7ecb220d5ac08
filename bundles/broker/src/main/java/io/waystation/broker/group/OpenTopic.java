package io.waystation.broker.group;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/** A topic that is being written to, with what each send needs at hand. For the executor. */
final class OpenTopic {
    private final TopicSettings settings;
    private final byte[] nameBytes;
    private final @Nullable QueueCursor[] queues;

    OpenTopic(TopicSettings settings) {
        this.settings = settings;
        this.nameBytes = settings.name().getBytes(StandardCharsets.UTF_8);
        this.queues = new QueueCursor[Math.max(settings.writeQueues(), settings.readQueues())];
    }

    TopicSettings settings() {
        return settings;
    }

    byte[] nameBytes() {
        return nameBytes;
    }

    @Nullable QueueCursor queue(int queueId) {
        return queues[queueId];
    }

    void queue(int queueId, QueueCursor cursor) {
        queues[queueId] = cursor;
    }
}
