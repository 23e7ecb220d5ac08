package io.waystation.raft.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.LogStorageOptions;

import io.waystation.internal.store.GroupStore;
import io.waystation.raft.SmallStores;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Tests the log storage contract that SOFAJRaft relies on, both before and after a restart. */
class MessageLogStorageTest {
    private static final List<PeerId> PEERS = List.of(PeerId.parsePeer("n1:1"));
    private static final List<PeerId> MORE_PEERS =
            List.of(PeerId.parsePeer("n1:1"), PeerId.parsePeer("n2:1"));

    /** An open log storage together with its frame owner and SOFAJRaft's configuration manager. */
    private record OpenLog(
            MessageLogStorage log, StoreFrames frames, ConfigurationManager configurations) {
        List<String> texts() {
            List<String> texts = new ArrayList<>();
            for (long i = log.getFirstLogIndex(); i <= log.getLastLogIndex(); i++) {
                LogEntry entry = log.getEntry(i);
                texts.add(entry == null ? i + " is missing" : text(entry));
            }
            return texts;
        }
    }

    private static void withLog(Path directory, Consumer<OpenLog> action) {
        try (GroupStore store = SmallStores.open(directory)) {
            StoreFrames frames = new StoreFrames(store);
            MessageLogStorage log = new MessageLogStorage(store.log(), new CommandCodec(), frames);
            ConfigurationManager configurations = new ConfigurationManager();
            LogStorageOptions options = new LogStorageOptions();
            options.setConfigurationManager(configurations);
            assertTrue(log.init(options));
            action.accept(new OpenLog(log, frames, configurations));
        }
    }

    /** Applies an action, and checks the log's content before and after a restart. */
    private static void assertLogAfter(
            Path directory, Consumer<MessageLogStorage> action, String... texts) {
        withLog(
                directory,
                it -> {
                    action.accept(it.log());
                    assertEquals(List.of(texts), it.texts());
                });
        withLog(directory, it -> assertEquals(List.of(texts), it.texts()));
    }

    private static String text(LogEntry entry) {
        return entry.getId().getTerm()
                + "/"
                + switch (entry.getType()) {
                    case ENTRY_TYPE_DATA ->
                            StandardCharsets.UTF_8.decode(entry.getData().duplicate());
                    case ENTRY_TYPE_CONFIGURATION -> entry.getPeers().size();
                    default -> "-";
                };
    }

    private static LogEntry entry(long term, long index, EntryType type) {
        LogEntry entry = new LogEntry(type);
        entry.setId(new LogId(index, term));
        return entry;
    }

    private static LogEntry data(long term, long index, String text) {
        LogEntry entry = entry(term, index, EntryType.ENTRY_TYPE_DATA);
        entry.setData(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
        return entry;
    }

    private static LogEntry members(long term, long index, List<PeerId> peers) {
        LogEntry entry = entry(term, index, EntryType.ENTRY_TYPE_CONFIGURATION);
        entry.setPeers(peers);
        return entry;
    }

    private static void append(MessageLogStorage log, LogEntry... entries) {
        assertEquals(entries.length, log.appendEntries(List.of(entries)));
    }

    @Test
    void isInitiallyEmpty(@TempDir Path directory) {
        withLog(
                directory,
                it -> {
                    assertEquals(1, it.log().getFirstLogIndex());
                    assertEquals(0, it.log().getLastLogIndex());
                    assertNull(it.log().getEntry(1));
                });
    }

    @Test
    void keepsEveryKindOfEntry(@TempDir Path directory) {
        assertLogAfter(
                directory,
                log -> {
                    append(log, members(1, 1, PEERS), data(1, 2, "a"), data(1, 3, ""));
                    append(log, entry(2, 4, EntryType.ENTRY_TYPE_NO_OP), data(2, 5, "b"));
                },
                "1/1",
                "1/a",
                "1/",
                "2/-",
                "2/b");
    }

    @Test
    void truncatesSuffix(@TempDir Path directory) {
        assertLogAfter(
                directory,
                log -> {
                    append(log, members(1, 1, PEERS), data(1, 2, "a"), data(1, 3, "b"));
                    assertTrue(log.truncateSuffix(2));
                    assertNull(log.getEntry(3));
                    append(log, data(3, 3, "c"), data(3, 4, "d"));
                },
                "1/1",
                "1/a",
                "3/c",
                "3/d");
    }

    @Test
    void hidesTrimmedEntries(@TempDir Path directory) {
        assertLogAfter(
                directory,
                log -> {
                    append(log, members(1, 1, PEERS), data(1, 2, "a"), data(1, 3, "b"));
                    assertTrue(log.truncatePrefix(3));
                    assertEquals(3, log.getFirstLogIndex());
                    assertNull(log.getEntry(2));
                },
                "1/b");
        assertLogAfter(directory, log -> assertTrue(log.truncatePrefix(4)));
        assertLogAfter(directory, log -> append(log, data(2, 4, "c")), "2/c");
    }

    @Test
    void continuesAfterSnapshotBeyondLogEnd(@TempDir Path directory) {
        assertLogAfter(
                directory,
                log -> {
                    append(log, members(1, 1, PEERS), data(1, 2, "a"));
                    assertTrue(log.truncatePrefix(10));
                    assertEquals(10, log.getFirstLogIndex());
                    assertEquals(9, log.getLastLogIndex());
                });
        assertLogAfter(directory, log -> append(log, data(4, 10, "b")), "4/b");
    }

    @Test
    void resetDiscardsAllEntries(@TempDir Path directory) {
        assertLogAfter(
                directory,
                log -> {
                    append(log, members(1, 1, PEERS), data(1, 2, "a"), data(1, 3, "b"));
                    assertTrue(log.reset(3));
                    assertEquals(3, log.getFirstLogIndex());
                    append(log, data(2, 3, "c"));
                },
                "2/c");
    }

    @Test
    void loadsOnlyUntruncatedConfigurations(@TempDir Path directory) {
        withLog(
                directory,
                it -> {
                    append(it.log(), members(1, 1, PEERS), data(1, 2, "a"));
                    append(it.log(), members(2, 3, PEERS), members(2, 4, PEERS));
                    assertTrue(it.log().truncateSuffix(2));
                    append(it.log(), data(3, 3, "b"), members(3, 4, MORE_PEERS));
                });
        withLog(
                directory,
                it -> {
                    assertEquals(1, it.configurations().get(3).getId().getIndex());
                    assertEquals(
                            new LogId(4, 3), it.configurations().getLastConfiguration().getId());
                    assertEquals(
                            MORE_PEERS,
                            it.configurations().getLastConfiguration().getConf().listPeers());
                });
    }

    @Test
    void readsCommittedEntriesAfterTheyLeaveTheJournal(@TempDir Path directory) {
        int count = 3000;
        String kilobyte = "x".repeat(1000);
        withLog(
                directory,
                it -> {
                    for (int i = 1; i <= count; i++) {
                        append(it.log(), data(1, i, kilobyte));
                        it.frames().committed(i);
                    }
                    assertTrue(it.log().truncatePrefix(2500));
                });
        withLog(
                directory,
                it -> {
                    assertEquals(2500, it.log().getFirstLogIndex());
                    assertEquals(count, it.log().getLastLogIndex());
                    for (long i = 2500; i <= count; i++) {
                        assertEquals("1/" + kilobyte, text(present(it.log().getEntry(i))));
                    }
                });
    }

    @Test
    void rejectsRecordThatDoesNotContinueTheLog() {
        PositionedRecordCodec codec = new PositionedRecordCodec();
        ByteBuffer record = new CommandCodec().encode(ByteBuffer.wrap(new byte[] {1}), 100);
        assertNull(codec.encode(record, 99));
        assertEquals(record, codec.encode(record, 100));
    }

    @Test
    void storesAnOffsetGapAndTheRecordsAfterItInOneAppend(@TempDir Path directory) {
        BatchBuilder builder = new BatchBuilder(128);
        builder.begin(1L << 36, 0);
        var _ = builder.beginEntry(EntryKind.HOLE, 1, 0);
        builder.endEntry();
        BatchRecord gap = builder.finish();
        ByteBuffer next = new CommandCodec().encode(ByteBuffer.allocate(1), gap.endPosition());
        LogEntry first = entry(1, 1, EntryType.ENTRY_TYPE_DATA);
        first.setData(gap.bytes());
        LogEntry second = entry(1, 2, EntryType.ENTRY_TYPE_DATA);
        second.setData(next);
        try (GroupStore store = SmallStores.open(directory)) {
            MessageLogStorage log =
                    new MessageLogStorage(
                            store.log(), new PositionedRecordCodec(), new StoreFrames(store));
            append(log, first, second);
            assertEquals(gap.bytes(), present(log.getEntry(1)).getData());
            assertEquals(next, present(log.getEntry(2)).getData());
        }
    }

    private static LogEntry present(@Nullable LogEntry entry) {
        assertNotNull(entry);
        return entry;
    }
}
