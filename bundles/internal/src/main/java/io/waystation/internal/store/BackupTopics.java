package io.waystation.internal.store;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Reads topics from what {@link BackupRestores} provides. Thread-safe; blocks on disk I/O. */
@ProviderType
public interface BackupTopics {
    /**
     * One broker group's part of a topic.
     *
     * @param queues the queues, by id
     */
    record Content(List<QueueIndex> queues, boolean isOrdered) {}

    /**
     * Opens a store, and passes a topic to a reader if the store has it. The queues must not be
     * used after the reader returns.
     *
     * @throws io.waystation.spi.WaystationException if the store cannot be opened
     */
    void read(Path store, String topic, Consumer<Content> reader);

    /** Receives one broker group's part of a topic. */
    @ConsumerType
    interface Sink {
        /** Precedes all messages, which may also come from queues that the topic no longer has. */
        void begin(int queues, boolean isOrdered);

        /**
         * Receives the next message of a queue. Its stored bytes are valid only during the call.
         */
        void message(int queueId, long offset, ByteBuffer stored);
    }

    /**
     * Passes a topic to a sink if the backup has it, without creating a store. It reads and
     * verifies the whole log in either case.
     */
    void stream(BackupRecords backup, String topic, Sink sink);
}
