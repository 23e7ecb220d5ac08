package io.waystation.store.lmdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.store.StateChanges;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.MessageEntry;
import io.waystation.store.lmdb.env.Environment;
import io.waystation.store.lmdb.env.PageGuard;
import io.waystation.store.lmdb.env.ReadView;
import io.waystation.store.lmdb.env.StoreHealth;
import io.waystation.store.lmdb.env.WriteTxn;
import io.waystation.store.lmdb.index.FirstOffsets;
import io.waystation.store.lmdb.index.StoreProgress;
import io.waystation.store.lmdb.segment.RecordScan;
import io.waystation.store.lmdb.segment.SegmentRow;
import io.waystation.store.lmdb.segment.SegmentView;
import io.waystation.store.lmdb.segment.Segments;
import io.waystation.store.lmdb.segment.SparseWriter;
import io.waystation.store.lmdb.segment.StoredEnd;
import io.waystation.store.lmdb.state.LmdbStateTable;
import io.waystation.store.lmdb.state.MemTable;
import io.waystation.store.lmdb.state.StateEnvironment;
import io.waystation.store.lmdb.state.StateMeta;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Pins the LMDB keys and values that reclaiming writes at feature level 4. Later releases must read
 * them.
 */
final class SparseFormatTest {
    private static final long QUEUE = MessageEntry.queue(1, 2);
    private static final SegmentRow ROW = new SegmentRow(0x100, 0, 1000, 3);
    private static final StateMeta META =
            new StateMeta(new StoredEnd(9, 0x3000, 1), 0x100, 0x2000, false);
    private static final long MAP_BYTES = 1 << 20;

    private final Path directory;

    SparseFormatTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void writesTheSegment() throws IOException {
        BatchBuilder builder = new BatchBuilder(1024);
        builder.begin(0x100, 1000, 77);
        StoreFeeder.put(builder, QUEUE, 4, 0, StoreFeeder.bytes("a dead message"));
        long message = StoreFeeder.put(builder, QUEUE, 5, 6, StoreFeeder.bytes("live"), 7);
        StoreFeeder.putTimer(builder, "short");
        long first = StoreFeeder.putTimer(builder, "first");
        StoreFeeder.putTimer(builder, "x".repeat(36));
        long second = StoreFeeder.putTimer(builder, "second");
        try (SparseWriter writer = new SparseWriter(directory, ROW, MAP_BYTES)) {
            writer.add(
                    builder.finish(),
                    entry -> Set.of(message, first, second).contains(entry.position()),
                    (queue, offset) -> offset);
            writer.finish(0x1000, 0x3000);
        }
        assertEquals(fixture("sparse-segment.hex"), dump(directory.resolve("0000000000000100-3")));
    }

    @Test
    void writesTheState() throws IOException {
        StateEnvironment state =
                StateEnvironment.open(directory.resolve("state"), MAP_BYTES, StoreHealth.ofCopy());
        LmdbStateTable table = new LmdbStateTable(state);
        MemTable rows = table.startTable();
        StateChanges changes = new StateChanges();
        changes.put(FirstOffsets.key(QUEUE), FirstOffsets.encode(5));
        table.apply(changes, new StoreProgress(0, 0, 0), 9, 0x3000);
        state.write(META, rows, List.of(), ROW);
        state.close();
        assertEquals(fixture("sparse-state.hex"), dump(directory.resolve("state")));
    }

    @Test
    void readsTheState() throws IOException {
        load("sparse-state.hex", directory);
        StateEnvironment state = StateEnvironment.openForReading(directory);
        try {
            assertEquals(META, state.meta());
            assertEquals(List.of(ROW), state.segments());
            assertEquals(
                    5, FirstOffsets.decode(new LmdbStateTable(state).get(FirstOffsets.key(QUEUE))));
        } finally {
            state.close();
        }
    }

    @Test
    void readsTheSegment() throws IOException {
        load("sparse-segment.hex", directory.resolve(ROW.name()));
        Segments segments =
                new Segments(directory, MAP_BYTES, List.of(ROW), META.end(), StoreHealth.ofCopy());
        try (SegmentView view = segments.all()[0].readOrThrow()) {
            assertEquals(
                    "[record 306+130 with 3 entries, record 436+66 with 1 entries]",
                    new RecordScan(view.segment(), 0).next().toString());
            assertEquals(5, view.offsetFrom(QUEUE, 0));
            assertEquals(306, view.markBefore(1001));
            List<Long> byKey = new ArrayList<>();
            view.walkKeys(7, 0, 0x1000, byKey::add);
            assertEquals(List.of(354L), byKey);
        } finally {
            segments.close();
        }
    }

    private static List<String> fixture(String name) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/level4", name));
    }

    private static Environment open(Path path) {
        return Environment.openForWriting(
                new PageGuard(path, StoreHealth.ofCopy(), false), MAP_BYTES);
    }

    /** Returns one line of hexadecimal {@code key=value} for each key. */
    private static List<String> dump(Path path) {
        List<String> lines = new ArrayList<>();
        Environment environment = open(path);
        try (ReadView view = Objects.requireNonNull(environment.tryRead())) {
            ByteBuffer first = view.newKey().put((byte) 0).flip();
            for (boolean found = view.ceiling(first, 0); found; found = view.next(first, 0)) {
                lines.add(hex(view.key()) + "=" + hex(view.value()));
            }
        } finally {
            environment.retire();
        }

        return lines;
    }

    private static void load(String name, Path path) throws IOException {
        Environment environment = open(path);
        try (WriteTxn txn = environment.write()) {
            for (String line : fixture(name)) {
                int equals = line.indexOf('=');
                byte[] key = HexFormat.of().parseHex(line, 0, equals);
                byte[] value = HexFormat.of().parseHex(line, equals + 1, line.length());
                txn.reserve(txn.newKey().put(key).flip(), value.length).put(value);
            }
            txn.commit();
        } finally {
            environment.retire();
        }
    }

    private static String hex(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(0, bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
