package io.waystation.store.lmdb;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.spi.GroupName;
import io.waystation.spi.log.MessageEntry;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

/**
 * A base class for tests that provides a store with the default settings, except that the periodic
 * flush to LMDB is effectively disabled.
 */
@SuppressWarnings("NullAway.Init") // JUnit sets the directory, and openStore() sets the other
// fields
abstract class StoreFixture {
    static final long QUEUE = MessageEntry.queue(1, 0);
    static final long OTHER = MessageEntry.queue(1, 1);

    @TempDir Path directory;
    GroupStore store;
    StoreFeeder feed;

    static GroupStore open(Path storeDirectory) {
        return LmdbGroupStore.open(
                new GroupName("test"),
                storeDirectory,
                StoreSettings.of(Map.of("store.lmdb.intervalMs", "600000")));
    }

    @BeforeEach
    void openStore() {
        store = open(directory.resolve("group"));
        feed = new StoreFeeder(store);
    }

    @AfterEach
    void closeStore() {
        store.close();
    }

    void reopen() {
        store.close();
        store = open(directory.resolve("group"));
        feed = new StoreFeeder(store);
    }

    /**
     * Reads a queue and discards the messages. Returns the next offset and the number of messages
     * read.
     */
    static QueueRead read(QueueIndex queue, long offset, Limits limits) {
        return queue.read(offset, limits, StoreReads.ALL_TAGS, (o, m) -> true);
    }
}
