package io.waystation.broker.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tests how truncated log tails are quarantined. */
class QuarantineDirectoryTest {
    private static final Term OLD = Term.of(0, 0, 1);
    private static final Term NEW = Term.of(0, 0, 2);
    private static final int TIME_MS = 1_000_000;

    private final Path directory;
    private final QuarantineDirectory quarantine;

    QuarantineDirectoryTest(@TempDir Path temporary) {
        directory = temporary.resolve("quarantine");
        quarantine = new QuarantineDirectory(directory, 10_000);
    }

    @Test
    void storesFramesUnchanged() throws IOException {
        List<LogFrame> tail = List.of(start(7), record(8), record(9));
        quarantine.keep(NEW, tail);
        QuarantinedTail kept = quarantine.list().getFirst();
        assertEquals(NEW, kept.cutBy());
        assertEquals(7, kept.firstIndex());
        assertEquals(9, kept.lastIndex());
        assertEquals(2, kept.messages());
        assertEquals(TIME_MS + 8, kept.firstTimeMs());
        assertEquals(TIME_MS + 9, kept.lastTimeMs());
        List<LogFrame> read = new ArrayList<>();
        kept.forEach(read::add);
        assertEquals(tail, read);
        assertEquals(OLD, kept.lastTerm());
    }

    @Test
    void stopsWhenVisitorReturnsFalse() throws IOException {
        quarantine.keep(NEW, List.of(start(7), record(8), record(9)));
        List<Long> read = new ArrayList<>();
        quarantine
                .list()
                .getFirst()
                .forEach(frame -> {
                    read.add(frame.index());
                    return frame.index() < 8;
                });
        assertEquals(List.of(7L, 8L), read);
    }

    @Test
    void keepsTheSameTailOnce() {
        quarantine.keep(NEW, List.of(record(8)));
        quarantine.keep(NEW.next(), List.of(record(8)));
        quarantine.keep(NEW, List.of(record(8), record(9)));
        assertEquals(2, quarantine.list().size());
    }

    @Test
    void keepsBothTailsIfARestoreRepeatsIndexAndTerm() {
        LogFrame other = new LogFrame(8, OLD, FrameKind.RECORD, record(9).payload());
        for (int i = 0; i < 2; i++) {
            quarantine.keep(NEW, List.of(record(8)));
            quarantine.keep(NEW, List.of(other));
        }
        assertEquals(2, quarantine.list().size());
    }

    @Test
    void keepsNoTailWithoutRecords() {
        quarantine.keep(NEW, List.of(start(7), start(8)));
        assertEquals(List.of(), quarantine.list());
    }

    @Test
    void rejectsTailBeyondSizeLimit() throws IOException {
        GroupAlarms alarms =
                new GroupAlarms(new GroupName("g"), new ThreadEnvironment((_, _) -> {}).clock());
        QuarantineDirectory small = new QuarantineDirectory(directory, 300).reportingTo(alarms);
        small.keep(NEW, List.of(record(8)));
        WaystationException refused =
                assertThrows(
                        WaystationException.class,
                        () -> small.keep(NEW, List.of(record(18), record(19))));
        assertEquals(Category.RETRY, refused.category());
        assertEquals(1, small.list().size());
        assertEquals("QUARANTINE_FULL", alarms.list().getFirst().kind());
        Files.delete(small.list().getFirst().file());
        small.keep(NEW, List.of(record(18)));
        assertEquals(18, small.list().getFirst().firstIndex());
        assertEquals(List.of(), alarms.list());
    }

    @Test
    void detectsDamagedFile() throws IOException {
        quarantine.keep(NEW, List.of(record(8)));
        Path file = quarantine.list().getFirst().file();
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1]++;
        Files.write(file, bytes);
        WaystationException damaged = assertThrows(WaystationException.class, quarantine::list);
        assertTrue(String.valueOf(damaged.getMessage()).contains("damaged at frame 8"));
    }

    private static LogFrame start(long index) {
        return new LogFrame(index, OLD, FrameKind.NO_OP, ByteBuffer.allocate(0));
    }

    /** Returns a frame that contains one message. */
    private static LogFrame record(long index) {
        BatchBuilder builder = new BatchBuilder(256);
        builder.begin(100 * index, TIME_MS + index);
        builder.beginEntry(EntryKind.MESSAGE, 1, 16).putLong(index).putLong(index);
        builder.endEntry();
        return new LogFrame(index, OLD, FrameKind.RECORD, builder.finish().bytes());
    }
}
