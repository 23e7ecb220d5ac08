package io.waystation.broker.group.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.internal.status.Holding;
import io.waystation.internal.status.StorageStatus;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;
import java.util.Objects;

/** A group whose messages are large enough to count its sizes in messages. */
abstract class StorageFixture {
    static final int MESSAGE_BYTES = 10_000;

    GroupFixture group = new GroupFixture().started();

    static MessageDraft draft() {
        return GroupFixture.draft("x".repeat(MESSAGE_BYTES), "");
    }

    MessageDraft scheduled() {
        return draft().deliverAt(group.environment.wallMs() + 100_000);
    }

    static MessageDraft half() {
        return draft().half(new MessageDraft.Half("P", MessageDraft.Half.NO_IMMUNITY));
    }

    /** Returns {@code stored}, or the reason of the refusal. */
    String send(String topic, MessageDraft draft) {
        group.send(topic, 0, List.of(draft));
        group.executor.run();
        return group.drainEvents().getLast().replaceAll("^refused | .*", "");
    }

    void store(String topic, int count) {
        for (int i = 0; i < count; i++) {
            assertEquals("stored", send(topic, draft()));
        }
    }

    void consume(String consumerGroup, String topic, long offset) {
        long queue = Objects.requireNonNull(group.engine.view().topic(topic)).queue(0);
        group.engine
                .offsets()
                .updateOffsets(
                        consumerGroup,
                        new long[] {queue},
                        new long[] {offset},
                        group.completion(""));
        group.advanceMs(2_000);
    }

    void restart() {
        group =
                new GroupFixture(group.store.withLogOnly(), true, GroupSetup.Retention.FOREVER)
                        .started();
    }

    StorageStatus status(String namePart, int limit) {
        return group.result(reply -> group.engine.storage().status(namePart, limit, reply));
    }

    Holding holding(String topic) {
        return status(topic, 1).holdings().getFirst();
    }

    List<String> subjects(String kind) {
        return group.engine.alarms().list().stream()
                .filter(alarm -> alarm.kind().equals(kind))
                .map(ReplicaAlarm::subject)
                .toList();
    }
}
