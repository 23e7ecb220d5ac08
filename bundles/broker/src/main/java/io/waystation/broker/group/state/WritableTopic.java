package io.waystation.broker.group.state;

import io.waystation.broker.group.format.TopicSettings;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;

/**
 * A topic that is being written to. Caches the encoded name and the queue cursors that each send
 * needs. Confined to the group's executor.
 */
public final class WritableTopic {
    private final TopicSettings settings;
    private final byte[] nameBytes;
    private final @Nullable QueueCursor[] queues;

    public WritableTopic(TopicSettings settings) {
        this.settings = settings;
        this.nameBytes = settings.name().getBytes(StandardCharsets.UTF_8);
        this.queues = new QueueCursor[settings.queues()];
    }

    public TopicSettings settings() {
        return settings;
    }

    public byte[] nameBytes() {
        return nameBytes;
    }

    @Nullable QueueCursor queue(int queueId) {
        return queues[queueId];
    }

    void queue(int queueId, QueueCursor cursor) {
        queues[queueId] = cursor;
    }
}
