package io.waystation.simulation;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.spi.env.NodeClock;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Submits random client and administrative commands to the broker group's engine. Each kind of
 * command has a fixed probability.
 */
final class Workload {
    static final int TOPICS = 5;
    private static final int GROUPS = 3;
    private static final int CLIENTS = 3;
    private static final int BATCH_MAX = 4;
    private static final int BODY_MAX = 300;
    private static final ByteBuffer NO_PROPERTIES = ByteBuffer.allocate(0);

    private final Oracle oracle;
    private final ReplyTracker replies;
    private final ConsumerState consumers;
    private final PendingMessageWorkload pendingWorkload;
    private final RandomGenerator random;
    private long lastNumber;

    Workload(Oracle oracle, ReplyTracker replies, NodeClock clock, RandomGenerator random) {
        this.oracle = oracle;
        this.replies = replies;
        this.consumers = new ConsumerState(replies);
        this.random = random;
        this.pendingWorkload = new PendingMessageWorkload(oracle, replies, clock, this, random);
    }

    /** Returns the key hash of a message. Only even-numbered messages have a key. */
    static long keyOf(String topic, long number) {
        return KeyHash.of(topic, "k" + number);
    }

    /**
     * Submits a send or an offset update. Simulations with unclean elections are limited to these
     * two commands, because their results can be verified regardless of which replica is elected.
     */
    void submitSimpleCommand(GroupEngine engine, SendProbe.Check check) {
        if (random.nextInt(5) == 0) {
            updateOffsets(engine);
        } else {
            send(engine, check);
        }
    }

    /**
     * Submits a random command of any kind.
     *
     * @param check the check to run on an acknowledged send
     */
    void submitCommand(GroupEngine engine, SendProbe.Check check) {
        int roll = random.nextInt(100);
        if (roll < 45) {
            send(engine, check);
        } else if (roll < 60) {
            pendingWorkload.submitCommand(engine, check);
        } else if (roll < 75) {
            updateOffsets(engine);
        } else if (roll < 83) {
            lock(engine);
        } else if (roll < 90) {
            changeTopic(engine);
        } else if (roll < 97) {
            changeGroup(engine);
        } else {
            trim(engine);
        }
    }

    private void send(GroupEngine engine, SendProbe.Check check) {
        String topic = topic();
        long first = lastNumber + 1;
        List<MessageDraft> messages = new ArrayList<>();
        for (int left = 1 + random.nextInt(BATCH_MAX); left > 0; left--) {
            messages.add(draft(topic, ++lastNumber));
        }
        int queue = random.nextInt(3) == 0 ? SendCommand.ANY_QUEUE : random.nextInt(4);
        engine.sends().send(new SendProbe(oracle, check, replies, topic, queue, messages, first));
    }

    /** Allocates the next message number. */
    long newNumber() {
        return ++lastNumber;
    }

    MessageDraft draft(String topic, long number) {
        ByteBuffer body = ByteBuffer.allocate(Long.BYTES + random.nextInt(BODY_MAX));
        body.putLong(0, number);
        MessageDraft draft = new MessageDraft(body, NO_PROPERTIES).tagged(random.nextInt(3));
        if (number % 2 == 0) {
            draft.keyed(new long[] {keyOf(topic, number)}, 1);
        }
        return draft;
    }

    private void updateOffsets(GroupEngine engine) {
        TopicSettings topic = engine.view().topic(topic());
        if (topic != null) {
            long[] queues = queues(topic);
            long[] offsets = new long[queues.length];
            for (int i = 0; i < offsets.length; i++) {
                offsets[i] =
                        Math.min(random.nextInt(50), engine.view().queue(queues[i]).nextOffset());
            }
            if (random.nextInt(3) == 0) {
                consumers.noteOffset(engine, group(), queues[0], offsets[0]);
            } else {
                consumers.updateOffsets(engine, group(), queues, offsets);
            }
        }
    }

    private void lock(GroupEngine engine) {
        TopicSettings topic = engine.view().topic(topic());
        if (topic != null) {
            String client = "client-" + random.nextInt(CLIENTS);
            if (random.nextInt(3) == 0) {
                consumers.unlock(engine, group(), client, queues(topic));
            } else {
                consumers.lock(engine, group(), client, queues(topic));
            }
        }
    }

    private void changeTopic(GroupEngine engine) {
        String name = topic();
        if (random.nextInt(5) == 0) {
            engine.topics().deleteTopic(name, expectReply("delete topic " + name));
            return;
        }
        int queues = 1 + random.nextInt(4);
        int permissions = random.nextInt(8) == 0 ? 4 : 6;
        TopicSettings settings =
                new TopicSettings(name, 0, queues, queues, permissions, 0, random.nextBoolean());
        consumers.allowStartInAddedQueues();
        engine.topics().putTopic(settings, reply("put topic " + name));
    }

    private void changeGroup(GroupEngine engine) {
        String name = group();
        switch (random.nextInt(4)) {
            case 0 -> engine.topics().putGroup(settings(name), expectReply("put group " + name));
            case 1 -> consumers.deleteGroup(engine, name, random.nextBoolean());
            default -> engine.topics().ensureGroup(name, expectReply("ensure group " + name));
        }
    }

    private ConsumerGroupSettings settings(String name) {
        return new ConsumerGroupSettings(
                name,
                random.nextBoolean(),
                true,
                random.nextBoolean(),
                false,
                1 + random.nextInt(2),
                random.nextInt(20),
                true,
                15,
                0,
                List.of(),
                0);
    }

    private void trim(GroupEngine engine) {
        List<CommittedMessage> messages = oracle.messages();
        if (!messages.isEmpty()) {
            CommittedMessage first = messages.get(random.nextInt(1 + messages.size() / 4));
            engine.retention().trim(first.position(), expectReply("trim to " + first.position()));
        }
    }

    private ReplyTracker.PendingReply expectReply(String description) {
        return replies.expect(description, () -> {}, refusal -> {});
    }

    private <T> Reply<T> reply(String description) {
        ReplyTracker.PendingReply pending = expectReply(description);
        return new Reply<>() {
            @Override
            public void done(T result) {
                pending.committed();
            }

            @Override
            public void refused(Refusal refusal) {
                pending.refused(refusal);
            }
        };
    }

    private long[] queues(TopicSettings topic) {
        long[] queues = new long[1 + random.nextInt(topic.readQueues())];
        for (int i = 0; i < queues.length; i++) {
            queues[i] = topic.queue(i);
        }
        return queues;
    }

    String topic() {
        return "topic-" + random.nextInt(TOPICS);
    }

    private String group() {
        return "group-" + random.nextInt(GROUPS);
    }
}
