package io.waystation.broker.group.metadata;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.spi.log.LogFrame;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Objects;

final class OffsetWriterTest {
    private final GroupFixture group = new GroupFixture();

    @Test
    void logsOnlyOffsetsThatChangedAndEachOnce() {
        group.started();
        long[] queue = {5};
        for (int i = 1; i <= 10; i++) {
            group.engine
                    .offsets()
                    .updateOffsets("g", queue, new long[] {i}, group.completion("o" + i));
        }
        group.executor.run();
        assertEquals(10, group.engine.view().offset("g", 5));
        long index = group.store.log().bounds().lastIndex();
        LogFrame frame = Objects.requireNonNull(group.store.log().read(index));
        assertTrue(frame.payload().remaining() < 120, "ten updates are merged into one");

        group.drainEvents();
        group.engine.offsets().updateOffsets("g", queue, new long[] {10}, group.completion("same"));
        group.executor.run();
        assertEquals(List.of("same done"), group.drainEvents());
        assertEquals(index, group.store.log().bounds().lastIndex());
    }

    @Test
    void batchesAsyncOffsetCommits() {
        group.started();
        long before = group.store.log().bounds().lastIndex();
        for (int i = 1; i <= 10; i++) {
            group.engine.offsets().updateOffsetAsync("g", 5, i);
            group.engine.offsets().updateOffsetAsync("h", 5, i);
            group.executor.run();
        }
        assertEquals(before, group.store.log().bounds().lastIndex());
        group.advanceMs(20);
        assertEquals(before + 1, group.store.log().bounds().lastIndex());
        assertEquals(10, group.engine.view().offset("g", 5));
        assertEquals(10, group.engine.view().offset("h", 5));
    }

    @Test
    void earlierAsyncOffsetDoesNotOverwriteUpdate() {
        group.started();
        group.engine.offsets().updateOffsetAsync("g", 5, 1);
        group.engine
                .offsets()
                .updateOffsets("g", new long[] {5}, new long[] {7}, group.completion("o"));
        group.executor.run();
        group.advanceMs(100);
        assertEquals(7, group.engine.view().offset("g", 5));
        group.engine.offsets().updateOffsetAsync("g", 5, 8);
        group.advanceMs(100);
        assertEquals(8, group.engine.view().offset("g", 5));
    }
}
