package io.waystation.broker.replica;

import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.LogReplay;
import io.waystation.broker.group.state.PurgedStore;
import io.waystation.internal.store.BackupRecords;
import io.waystation.internal.store.BackupTopics;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Reads topics from backups, also on a node that hosts no group. Thread-safe. */
@Component
public final class RestoredTopics implements BackupTopics {
    /** Names the store in the log, so that nobody takes it for the running group's. */
    private static final GroupName NAME = new GroupName("topic-restore");

    private final GroupStoreProvider stores;

    @Activate
    public RestoredTopics(@Reference GroupStoreProvider stores) {
        this.stores = stores;
    }

    @Override
    public void read(Path directory, String topic, Consumer<Content> reader) {
        RestoredStore.complete(stores, NAME, directory);
        try (GroupStore store = stores.open(NAME, directory)) {
            LogReplay _ = new LogReplay(store);
            byte[] row = store.state().get(StateKeys.named(StateKeys.TOPIC, topic));
            if (row != null) {
                TopicSettings settings = EntryCodec.topic(ByteBuffer.wrap(row));
                GroupStore visible = PurgedStore.load(store);
                // Queues that were removed from the settings can still hold messages.
                int count = Math.max(settings.queues(), store.queueIdLimit(settings.number()));
                reader.accept(
                        new Content(
                                IntStream.range(0, count)
                                        .mapToObj(id -> visible.queue(settings.queue(id)))
                                        .toList(),
                                settings.isOrdered()));
            }
        }
    }

    @Override
    public void stream(BackupRecords backup, String topic, Sink sink) {
        BackedUpTopic.stream(backup, topic, sink);
    }
}
