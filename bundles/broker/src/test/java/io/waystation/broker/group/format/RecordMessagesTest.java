package io.waystation.broker.group.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.pending.TransactionEnd;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.spi.Term;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.wire.message.StoredMessage;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Tests how the messages in a group's log are found and classified. */
final class RecordMessagesTest {
    private static final long WAIT_MS = 5_000;

    private final GroupFixture group = new GroupFixture();

    @BeforeEach
    void start() {
        group.started();
    }

    @Test
    void distinguishesSentPendingAndDeliveredMessages() {
        group.send("T", 1, "now", "and now");
        send(delayed("later"));
        send(delayed("recalled").keyed(new long[] {KeyHash.of("T", "k")}, 1));
        MessageDraft half = send(half("committed"));
        send(half("open"));
        group.executor.run();
        long mirrored = group.store.log().bounds().lastIndex();
        // This message is written to the same log record as the recall of a delayed message. The
        // recall's TIMER_END entry must not be mistaken for a delivery.
        group.send("T", 1, "before a recall");
        recall();
        group.engine
                .pending()
                .endTransaction(
                        new TransactionEnd(half.position(), "P", true, false),
                        group.completion("committed"));
        group.executor.run();
        group.advanceMs(WAIT_MS);
        assertEquals(
                List.of(
                        "SENT now",
                        "SENT and now",
                        "DELAYED later",
                        "DELAYED recalled",
                        "HALF committed",
                        "HALF open",
                        "SENT before a recall",
                        "DELIVERED committed",
                        "DELIVERED later"),
                found(0).map(RecordMessagesTest::describe).toList());
        assertEquals(
                List.of(
                        "SENT now",
                        "SENT and now",
                        "DELAYED later",
                        "HALF open",
                        "SENT before a recall",
                        "DELIVERED committed"),
                republishable(0));
        assertEquals(List.of("SENT before a recall"), republishable(mirrored));
    }

    private MessageDraft send(MessageDraft draft) {
        group.send("T", 1, List.of(draft));
        return draft;
    }

    private MessageDraft delayed(String body) {
        return GroupFixture.draft(body, "").deliverAt(group.environment.wallMs() + WAIT_MS);
    }

    private static MessageDraft half(String body) {
        return GroupFixture.draft(body, "")
                .half(new MessageDraft.Half("P", MessageDraft.Half.NO_IMMUNITY));
    }

    private void recall() {
        group.engine
                .pending()
                .recall(
                        group.environment.wallMs() + WAIT_MS,
                        KeyHash.of("T", "k"),
                        group.completion("recalled"));
    }

    private List<String> republishable(long afterIndex) {
        return found(afterIndex)
                .filter(message -> message.dueMs() <= group.environment.wallMs())
                .map(RecordMessagesTest::describe)
                .toList();
    }

    private Stream<KeptMessage> found(long afterIndex) {
        List<BatchRecord> tail = new ArrayList<>();
        for (LogFrame frame : group.store.log().behind(afterIndex)) {
            if (frame.kind() == FrameKind.RECORD) {
                tail.add(BatchRecord.of(frame.payload()));
            }
        }
        RecordMessages reader = new RecordMessages();
        tail.forEach(reader::survey);
        return tail.stream().flatMap(record -> reader.read(Term.NONE, record).stream());
    }

    private static String describe(KeptMessage message) {
        return message.kind() + " " + body(message);
    }

    private static String body(KeptMessage message) {
        StoredMessage stored = new StoredMessage().wrap(message.message(), 0);
        return StandardCharsets.UTF_8.decode(stored.body()).toString();
    }
}
