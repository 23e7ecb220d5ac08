package io.waystation.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.ReplicationStrategy;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;

/** Contract tests that a replication strategy must pass in a group with a single replica. */
abstract class StandaloneReplicaContract {
    final StandaloneReplicaFixture replica;

    StandaloneReplicaContract(ReplicationStrategy strategy) {
        replica = new StandaloneReplicaFixture(strategy);
    }

    @Test
    void becomesMasterOnceEntireLogIsCommitted() {
        Term before = Term.of(0, 0, 7);
        ByteBuffer empty = ByteBuffer.allocate(0);
        for (int index = 1; index <= 3; index++) {
            LogFrame frame = new LogFrame(index, before, FrameKind.NO_OP, empty);
            replica.log.append(List.of(frame), () -> {});
        }

        replica.start();

        assertTrue(replica.committedIndex >= 3, replica.events::toString);
        assertEquals("master", replica.events.getLast(), replica.events::toString);
        assertTrue(replica.term().compareTo(before) > 0, replica.term()::toString);
    }

    @Test
    void isNotMasterBeforeItsTermIsDurable() {
        replica.isDiskSlow = true;
        replica.start();
        assertEquals(List.of(), replica.events);

        replica.force();
        assertEquals("master", replica.events.getLast(), replica.events::toString);
    }

    @Test
    void appendsProposedRecordAtItsPosition() {
        replica.start();
        LogBounds before = replica.log.bounds();

        BatchRecord record = replica.propose();

        LogFrame frame = replica.log.read(replica.log.indexOf(before.endPosition()));
        assertNotNull(frame);
        assertEquals(FrameKind.RECORD, frame.kind());
        assertEquals(replica.term(), frame.term());
        assertEquals(record.bytes(), frame.payload());
        assertEquals(record.endPosition(), replica.log.bounds().endPosition());
        assertTrue(replica.committedIndex >= frame.index(), replica.events::toString);
    }

    @Test
    void commitsNothingBeforeItIsDurable() {
        replica.start();
        long before = replica.committedIndex;
        replica.events.clear();
        replica.isDiskSlow = true;

        replica.propose();
        replica.propose();
        assertEquals(List.of(), replica.events);

        replica.force();
        assertEquals(replica.log.bounds().lastIndex(), replica.committedIndex);
        assertTrue(replica.committedIndex >= before + 2, replica.events::toString);
    }

    @Test
    void refusesProposalsOnlyWhileDiskIsFull() {
        replica.start();
        replica.isDiskFull = true;
        LogBounds before = replica.log.bounds();

        WaystationException refusal =
                assertThrows(WaystationException.class, () -> replica.propose());
        assertEquals(Category.RETRY, refusal.category());
        assertEquals(before, replica.log.bounds());

        replica.isDiskFull = false;
        replica.propose();
        assertEquals(replica.log.bounds().lastIndex(), replica.committedIndex);
    }

    @Test
    void becomesMasterOnceDiskHasSpace() {
        replica.isDiskFull = true;
        replica.start();
        assertEquals(List.of(), replica.events);

        replica.isDiskFull = false;
        replica.advanceTime();
        assertEquals("master", replica.events.getLast(), replica.events::toString);
    }

    @Test
    void commitsInFlightRecordAfterRestart() {
        replica.start();
        Term before = replica.term();
        replica.isDiskSlow = true;
        replica.propose();
        long inFlightIndex = replica.log.bounds().lastIndex();
        replica.close();
        replica.force();
        replica.isDiskSlow = false;

        replica.start();

        assertTrue(replica.committedIndex > inFlightIndex, replica.events::toString);
        assertTrue(replica.term().compareTo(before) > 0, replica.term()::toString);
    }
}
