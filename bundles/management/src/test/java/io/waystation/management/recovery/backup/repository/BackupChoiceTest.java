package io.waystation.management.recovery.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.store.BackupLog;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

/** Tests which backup a restore uses if some are partial. */
final class BackupChoiceTest {
    private static final List<String> LACKS_G2 =
            List.of("The backup lacks group g2. No replica responded");

    @Test
    void aBackupThatLacksAGroupIsUsedOnlyIfItIsNamed() {
        AvailableBackup complete = backup(10, List.of(), "g1", "g2");
        AvailableBackup partial = backup(20, LACKS_G2, "g1");

        assertEquals(complete, choose("", 0, partial, complete));
        assertEquals(partial, choose(partial.id(), 0, partial, complete));
    }

    @Test
    void aPointInTimeUsesALaterBackupThatHasTheGroup() {
        AvailableBackup partial = backup(20, LACKS_G2, "g1");
        AvailableBackup complete = backup(30, List.of(), "g1", "g2");

        assertEquals(complete, choose("", 15, complete, partial));
    }

    @Test
    void theNewestIsUsedIfTheGroupWasDeletedOrNeverCopied() {
        AvailableBackup deleted = backup(20, List.of(), "g1");
        AvailableBackup partial = backup(20, LACKS_G2, "g1");

        assertEquals(deleted, choose("", 0, deleted, backup(10, List.of(), "g1", "g2")));
        assertEquals(partial, choose("", 0, partial, backup(10, List.of(), "g1")));
    }

    private static AvailableBackup choose(String id, long untilMs, AvailableBackup... newestFirst) {
        return BackupChoice.of(
                        new AvailableBackup.Listing(List.of(newestFirst), List.of()), id, untilMs)
                .backup();
    }

    private static AvailableBackup backup(long timeMs, List<String> warnings, String... groups) {
        return new AvailableBackup(
                "c/" + timeMs,
                "c",
                timeMs,
                Stream.of(groups)
                        .map(group ->
                                new AvailableBackup.Copy(
                                        group, "sync", timeMs, 1, 1, BackupLog.UNKNOWN))
                        .toList(),
                warnings.stream().map(Text::plain).toList());
    }
}
