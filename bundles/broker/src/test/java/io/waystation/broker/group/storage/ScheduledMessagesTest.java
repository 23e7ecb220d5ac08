package io.waystation.broker.group.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.broker.group.pending.ScheduledMessages;
import io.waystation.broker.group.pending.ScheduledMessages.Page;
import io.waystation.internal.status.Holding;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Scheduled messages that fill a disk, and the ways to free it. */
final class ScheduledMessagesTest extends StorageFixture {
    private static final long HOUR_MS = 3_600_000;

    @Test
    void areCountedListedAndDiscardedOnAFullDisk() {
        schedule("other", 1);
        schedule("T", 3_000);
        send("T", half());
        step("T", 0, Long.MAX_VALUE, false);
        for (int i = 0; i < 100; i++) {
            group.advanceMs(5);
        }
        Page preview = step("T", 0, Long.MAX_VALUE, false);
        assertTrue(preview.isCounted());
        assertEquals(3_000, preview.total().scheduled());
        schedule("T", 1);

        group.disk(new DiskUsage(1_000_000, 0));
        group.advanceMs(1_000);
        int discarded = 0;
        for (long from = 0; from != ScheduledMessages.END; ) {
            Page page = step("T", from, preview.logEnd(), true);
            discarded += page.items().size();
            from = page.next();
        }
        assertEquals(3_000, discarded);

        group.disk(DiskUsage.UNLIMITED);
        group.advanceMs(20_000);
        assertTrue(
                group.store.reclaimStatus().position()
                        > preview.items().getLast().due().position());
        restart();
        group.environment.setWallMs(group.environment.wallMs() + 24 * HOUR_MS);
        group.advanceMs(2_000);
        assertEquals(
                List.of(1, 1),
                List.of(group.bodies("T", 0).size(), group.bodies("other", 0).size()));
    }

    @Test
    void goWhenTheDeletionOfTheirTopicBecomesFinal() {
        deleteWithScheduledMessages();
        Holding deleted = holding("T");
        assertEquals(
                List.of("deleted-topic", "pending"), List.of(deleted.kind(), deleted.heldBy()));

        endUndeleteWindow();
        assertEquals(List.of(), status("T", 1).holdings());
        assertEquals(0, step("T", 0, Long.MAX_VALUE, false).items().size());
    }

    @Test
    void stayForATopicThatIsCreatedAgain() {
        deleteWithScheduledMessages();
        store("T", 1);
        endUndeleteWindow();
        assertEquals(5, step("T", 0, Long.MAX_VALUE, false).items().size());
    }

    private void deleteWithScheduledMessages() {
        for (int i = 0; i < 5; i++) {
            send("T", draft().deliverAt(group.environment.wallMs() + 2 * Deletion.WINDOW_MS));
        }
        group.engine.topics().deleteTopic("T", group.completion(""));
        group.advanceMs(20_000);
        assertEquals(5, step("T", 0, Long.MAX_VALUE, false).items().size());
    }

    private void endUndeleteWindow() {
        group.environment.advanceMs(Deletion.WINDOW_MS);
        group.advanceMs(20_000);
    }

    private void schedule(String topic, int count) {
        for (int i = 0; i < count; i++) {
            send(
                    topic,
                    GroupFixture.draft("later", "")
                            .deliverAt(group.environment.wallMs() + HOUR_MS));
        }
    }

    private Page step(String topic, long from, long to, boolean discards) {
        return group.result(reply ->
                group.engine.scheduled().step(topic, from, to, discards ? "ann" : null, reply));
    }
}
