package io.waystation.simulation.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.replica.RestoredTopics;
import io.waystation.internal.store.BackupTopics;
import io.waystation.internal.store.QueueIndex;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests {@link BackupTopics#read}, which only plugins call. */
final class RestoredTopicsTest {
    @Test
    void readsATopicOfAClosedStoreAndSkipsAMissingOne(@TempDir Path directory) {
        try (OneBroker broker = new OneBroker(directory)) {
            broker.ok(Requests.createTopic("orders", 2, 2));
            broker.ok(Requests.send("orders", "a", ""));
        }
        BackupTopics topics =
                new RestoredTopics(
                        new LmdbGroupStoreProvider(Map.of("store.state.bytesMax", 64L << 20)));
        List<List<Long>> ends = new ArrayList<>();

        for (String topic : List.of("orders", "missing")) {
            topics.read(
                    directory,
                    topic,
                    content ->
                            ends.add(
                                    content.queues().stream()
                                            .map(QueueIndex::nextOffset)
                                            .toList()));
        }

        assertEquals(List.of(List.of(1L, 0L)), ends);
    }
}
