package io.waystation.simulation.retention;

import static io.waystation.simulation.retention.World.pick;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.pending.TransactionEnd;
import io.waystation.simulation.retention.Model.Message;
import io.waystation.simulation.retention.Model.Topic;

import java.util.List;
import java.util.Random;

/** What producers do in one step. */
record Traffic(World world, Random random) {
    private static final int BODY_BYTES = 10_000;

    enum Kind {
        PLAIN,
        SCHEDULED,
        HALF
    }

    void send(Kind kind) {
        send(
                pick(random, world.running()),
                pick(random, World.TOPICS),
                kind,
                1 + random.nextInt(20));
    }

    void sendBack() {
        send(
                pick(random, world.running()),
                random.nextBoolean() ? World.RETRIES : World.DEAD_LETTERS,
                Kind.PLAIN,
                1 + random.nextInt(10));
    }

    /** Sends until the broker refuses. */
    void flood() {
        send(pick(random, world.running()), pick(random, World.TOPICS), Kind.PLAIN, 200);
    }

    private void send(ModelledBroker broker, String name, Kind kind, int count) {
        Topic topic = world.topic(name);
        broker.create(topic);
        for (int i = 1; i <= count && sendOne(broker, topic, kind); i++) {
            if (i % 10 == 0) {
                world.advance(1_000);
            }
        }
    }

    private boolean sendOne(ModelledBroker broker, Topic topic, Kind kind) {
        GroupFixture group = broker.group;
        int id = world.model.messages.size();
        long dueMs =
                kind == Kind.SCHEDULED
                        ? group.environment.wallMs() + pick(random, List.of(30_000L, 36_000_000L))
                        : 0;
        MessageDraft draft =
                GroupFixture.draft("%06d".formatted(id) + "x".repeat(BODY_BYTES), "")
                        .keyed(new long[] {KeyHash.of(topic.name, "" + id)}, 1)
                        .deliverAt(dueMs)
                        .half(
                                kind == Kind.HALF
                                        ? new MessageDraft.Half("P", MessageDraft.Half.NO_IMMUNITY)
                                        : null);
        group.send(
                topic.name,
                random.nextInt(group.engine.view().topic(topic.name).writeQueues()),
                List.of(draft));
        group.executor.run();
        String outcome = group.drainEvents().getLast();
        if (outcome.startsWith("refused")) {
            checkRefusal(broker, topic, outcome);
            return false;
        }
        if (kind == Kind.HALF) {
            group.engine
                    .pending()
                    .endTransaction(
                            new TransactionEnd(draft.position(), "P", true, false),
                            group.completion("end"));
            group.executor.run();
            assertEquals("end done", group.drainEvents().getLast());
        }
        Message message = new Message(id, broker.number, topic, dueMs);
        message.bytes = BODY_BYTES;
        message.mayBeDueMs = world.model.nowMs + dueMs - group.environment.wallMs();
        world.model.messages.add(message);
        return true;
    }

    /** A topic within its quota, on a disk with room, must accept sends. */
    private void checkRefusal(ModelledBroker broker, Topic topic, String outcome) {
        Long quotaBytes = world.model.limits(topic.name).quotaBytes;
        long ownBytes =
                world.model.present(broker.number).stream()
                        .filter(each ->
                                each.topic.name.equals(topic.name)
                                        ? each.topic == topic || each.queue == null
                                        : each.topic.name.startsWith("%"))
                        .mapToLong(each -> each.bytes)
                        .sum();
        boolean isJustified =
                outcome.equals("refused DISK_FULL")
                        ? broker.usedBytes() > ModelledBroker.DISK_BYTES * 3 / 4
                        : outcome.equals("refused QUOTA_EXCEEDED")
                                && quotaBytes != null
                                && ownBytes > quotaBytes * 9 / 10;
        assertTrue(
                isJustified,
                () -> "a send to " + topic.name + " with " + ownBytes + " bytes was " + outcome);
    }

    void recall() {
        List<Message> scheduled =
                world.model.messages.stream()
                        .filter(each -> each.queue == null && !each.isGone)
                        .filter(each -> world.brokers.get(each.broker).isUp)
                        .toList();
        if (!scheduled.isEmpty()) {
            Message message = pick(random, scheduled);
            GroupFixture group = world.brokers.get(message.broker).group;
            message.isRemovalRequested = true;
            group.engine
                    .pending()
                    .recall(
                            message.dueMs,
                            KeyHash.of(message.topic.name, "" + message.id),
                            group.completion(""));
            group.executor.run();
        }
    }
}
