package io.waystation.management.recovery.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.cluster.Polling;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** The reader has started an hour ago, so its first hold has expired. */
final class BackupHoldsTest {
    private static final long WAIT_NS = Duration.ofSeconds(30).toNanos();
    private static final Duration LIFETIME = Duration.ofMinutes(30);

    private final AtomicReference<Instant> now =
            new AtomicReference<>(
                    Instant.ofEpochMilli(System.currentTimeMillis()).minus(Duration.ofHours(1)));

    private Path set;

    @BeforeEach
    void createBackup(@TempDir Path root) throws IOException {
        set = Files.createDirectory(root.resolve("n1-20270101T000000Z"));
    }

    @Test
    void aHoldThatIsNotRenewedExpires() {
        try (BackupHolds _ = hold(Duration.ofDays(1))) {
            assertEquals(1, holds().size());
            assertFalse(BackupHolds.isHeld(set));
            assertEquals(Set.of(), holds());
        }
    }

    @Test
    void eachRenewalWritesAHoldAndDeletesTheExpiredOne() {
        try (BackupHolds _ = hold(Duration.ofMillis(10))) {
            for (int renewal = 0; renewal < 2; renewal++) {
                Instant renewed = now.updateAndGet(time -> time.plus(LIFETIME));
                List<Instant> expected = List.of(renewed.plus(LIFETIME));
                // The clock leaps over a whole lifetime, so for a moment no hold may be valid.
                assertEquals(expected, Polling.until(this::expiries, expected::equals, WAIT_NS));
            }
            assertTrue(BackupHolds.isHeld(set));
        }
        assertEquals(Set.of(), holds());
    }

    private BackupHolds hold(Duration renewalInterval) {
        return new BackupHolds(List.of(set), now::get, renewalInterval);
    }

    private List<Instant> expiries() {
        return holds().stream()
                .map(key -> key.replaceFirst(".*\\.reader\\.([0-9]+)\\..*", "$1"))
                .map(expiryMs -> Instant.ofEpochMilli(Long.parseLong(expiryMs)))
                .toList();
    }

    /** Omits the temporary file of a hold that is being written. */
    private Set<String> holds() {
        return new DirectoryStore(set.getParent())
                .list(set.getFileName().toString()).stream()
                        .filter(key -> key.matches(".*\\.reader\\.[0-9]+\\.[0-9a-f-]+"))
                        .collect(Collectors.toSet());
    }
}
