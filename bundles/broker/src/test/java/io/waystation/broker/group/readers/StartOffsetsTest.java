package io.waystation.broker.group.readers;

import static io.waystation.broker.group.readers.StartOffsets.CLIENTS_CHOICE;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.pop.PopCommand;
import io.waystation.broker.group.pop.PopFixture;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/** The topic has two queues with one old message each, and the first messages are gone. */
final class StartOffsetsTest extends PopFixture {
    StartOffsetsTest() {
        sendToBoth("gone");
        long position = group.store.appliedPosition();
        // A queue that is emptied would count as new.
        sendToBoth("old");
        group.advanceMs(1);
        group.engine.retention().trim(position, group.completion(""));
        group.executor.run();
    }

    @Test
    void aReaderStartsAtTheFirstRetainedMessageWhereItsStartIsUnknown() {
        commit(0, 2);
        assertEquals(1, ask(1));
    }

    @Test
    void theFirstCommitRecordsTheStartsInTheOtherQueues() {
        for (int id = 0; id < 2; id++) {
            assertEquals(CLIENTS_CHOICE, ask(id));
            pull(id, 2);
        }
        group.advanceMs(180_000);
        assertEquals(Map.of(), group.engine.view().offsets("g"), "asking makes no reader");

        sendToBoth("new");
        commit(0, 3);
        restart(group.store);
        assertEquals(2, ask(1));
    }

    @Test
    void aMemberThatAsksJustAfterTheFirstCommitStillSkipsTheHistory() {
        ask(0);
        commit(0, 2);
        assertEquals(CLIENTS_CHOICE, ask(1));
        pull(1, 2);
        assertEquals(2, group.engine.view().offset("g", queue() + 1));
    }

    @Test
    void theChoiceEndsAfterAMinuteAndNeverSkipsAQueueThatHasOnlyNewerMessages() {
        ask(0);
        commit(0, 2);
        group.send("T", 2, "new");
        group.executor.run();
        assertEquals(0, ask(2));

        group.advanceMs(60_000);
        assertEquals(1, ask(1));
    }

    @Test
    void aPullThatFollowsNoQuestionIsNoStart() {
        ask(0);
        commit(0, 2);
        pull(1, 2);
        assertEquals(-1, group.engine.view().offset("g", queue() + 1));
    }

    @Test
    void theFirstPopRecordsTheStartInEveryQueue() {
        assertEquals(List.of(), popFromLast(0));
        sendToBoth("new");
        assertEquals(List.of("new"), popFromLast(1));
    }

    @Test
    void aReaderPopsFromTheFirstRetainedMessage() {
        commit(0, 2);
        assertEquals(List.of("old"), popFromLast(1));
    }

    private List<String> popFromLast(int id) {
        return pop(new PopCommand.Parameters(
                        "g", "T", "%RETRY%g_T", id, 32, 1 << 20, INVISIBLE_MS, false, false, 0))
                .bodies;
    }

    private long ask(int id) {
        return group.engine.starts().ask("g", topic(), id, _ -> false);
    }

    private void pull(int id, long offset) {
        assertEquals(offset, group.engine.starts().pulled("g", topic(), id, offset));
        group.executor.run();
    }

    private void commit(int id, long offset) {
        group.engine
                .offsets()
                .updateOffsets(
                        "g",
                        new long[] {topic().queue(id)},
                        new long[] {offset},
                        group.completion(""));
        group.executor.run();
    }

    private void sendToBoth(String body) {
        group.send("T", 0, body);
        group.send("T", 1, body);
        group.executor.run();
    }

    private TopicSettings topic() {
        return group.engine.view().topic("T");
    }
}
