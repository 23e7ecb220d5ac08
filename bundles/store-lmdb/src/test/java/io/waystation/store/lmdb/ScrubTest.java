package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreScrub;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.MessageEntry;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests that a scrub accepts an intact store and reports the name of a damaged file. */
final class ScrubTest {
    private static final String TEXT = "x".repeat(1000);
    private static final int MESSAGES = 3000;

    @TempDir Path directory;

    @BeforeEach
    void write() {
        try (GroupStore store = open()) {
            StoreFeeder feed = new StoreFeeder(store);
            for (int i = 0; i < MESSAGES; i++) {
                feed.message(MessageEntry.queue(1, 0), "message " + i + TEXT);
                feed.put("key" + i, "value " + i + TEXT).commit();
            }
        }
    }

    @Test
    void readsAnIntactStoreInBoundedStepsAndStopsWhenItCloses() {
        StoreScrub unfinished;
        try (GroupStore store = open()) {
            assertTrue(scrub(store) > 2L * MESSAGES * TEXT.length());
            unfinished = store.scrub();
        }
        assertEquals(
                Category.RETRY,
                assertThrows(WaystationException.class, unfinished::step).category());
    }

    @ParameterizedTest
    @CsvSource({"segments/0000000000000000,message 7x", "state,value 999x"})
    void findsAFlippedBit(String part, String text) throws IOException {
        Path file = directory.resolve(part).resolve("data.mdb");
        Files.writeString(
                file,
                Files.readString(file, StandardCharsets.ISO_8859_1)
                        .replace(text, text.replace('x', 'y')),
                StandardCharsets.ISO_8859_1);
        try (GroupStore store = open()) {
            String message =
                    assertThrows(WaystationException.class, () -> scrub(store)).getMessage();
            assertTrue(message.contains(part + "/data.mdb is damaged"), message);
        }
    }

    @Test
    void aLongVerificationContinuesWithTheNextRequest() {
        try (GroupStore store = open()) {
            long[] nowNs = {0};
            CopyVerifier verifier =
                    new CopyVerifier(store, () -> nowNs[0] += CopyVerifier.ATTEMPT_NS / 2);
            int attempts = 0;
            for (boolean isDone = false; !isDone; ) {
                assertTrue(++attempts < 50);
                try {
                    verifier.verify();
                    isDone = true;
                } catch (WaystationException e) {
                    assertEquals(Category.RETRY, e.category());
                }
            }
            assertTrue(attempts > 1);
            // A retry must succeed at once, because the request that completed the verification may
            // have timed out at the peer.
            verifier.verify();
        }
    }

    private GroupStore open() {
        return PowerCutWriter.open(directory, "async", LmdbGroupStore.JOURNAL_ON_DISK);
    }

    private static long scrub(GroupStore store) {
        StoreScrub pass = store.scrub();
        long total = 0;
        for (long bytes = pass.step(); bytes != StoreScrub.DONE; bytes = pass.step()) {
            assertTrue(bytes < 2 << 20);
            total += bytes;
        }
        return total;
    }
}
