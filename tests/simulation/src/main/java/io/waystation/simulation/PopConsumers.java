package io.waystation.simulation;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.pop.PopCommand;
import io.waystation.broker.group.pop.PopExpired;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.internal.store.QueueIndex;
import io.waystation.simulation.PopProbe.Popped;
import io.waystation.simulation.env.EventLoop;
import io.waystation.wire.message.StoredMessage;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Simulates POP consumers. They acknowledge messages, extend their invisible time, leave some
 * unacknowledged and send duplicate requests. This class also performs the broker's redelivery of
 * unacknowledged messages.
 */
final class PopConsumers {
    private static final int GROUPS = 2;
    private static final int MESSAGES_MAX = 8;
    private static final int INVISIBLE_MS_MAX = 300;
    private static final int HELD_MAX = 200;
    private static final int DRAIN_MESSAGES = 500;
    private static final int QUIET_ROUNDS = 9;
    private static final int ROUNDS_MAX = 400;
    private static final long DRAIN_INVISIBLE_MS = 5_000;
    private static final long ROUND_NS = 1_000_000_000;

    private final Oracle oracle;
    private final ReplyTracker replies;
    private final PopLedger ledger;
    private final RandomGenerator random;
    private final List<Popped> held = new ArrayList<>();

    /**
     * The acknowledgements in flight. Each is wrapped in an array so that duplicate requests remain
     * distinct.
     */
    private final List<Popped[]> settling = new ArrayList<>();

    private final List<Popped[]> changing = new ArrayList<>();

    /** The number of deliveries whose invisible time expired. */
    private int expirations;

    PopConsumers(Oracle oracle, ReplyTracker replies, PopLedger ledger, RandomGenerator random) {
        this.oracle = oracle;
        this.replies = replies;
        this.ledger = ledger;
        this.random = random;
    }

    /** Submits a random POP command. */
    void submitCommand(Incarnation incarnation, String topic) {
        int roll = random.nextInt(10);
        if (roll < 5 || held.isEmpty()) {
            pop(incarnation, topic);
        } else if (roll < 8) {
            acknowledge(incarnation.engine(), pick());
        } else if (roll < 9) {
            change(incarnation.engine(), pick());
        } else {
            incarnation
                    .engine()
                    .pops()
                    .putRequestMode(
                            new RequestMode(group(), topic, random.nextBoolean(), 0),
                            replies.expect("request mode", () -> {}, refusal -> {}));
        }
    }

    private void pop(Incarnation incarnation, String topic) {
        int invisibleMs = 1 + random.nextInt(INVISIBLE_MS_MAX);
        int waitMs = random.nextInt(3) == 0 ? random.nextInt(1_000) : 0;
        incarnation
                .engine()
                .pops()
                .pop(
                        probe(
                                incarnation,
                                popRequest(
                                        group(),
                                        topic,
                                        1 + random.nextInt(MESSAGES_MAX),
                                        invisibleMs,
                                        waitMs),
                                this::keep));
    }

    private PopProbe probe(
            Incarnation incarnation, PopCommand.Parameters request, Consumer<List<Popped>> to) {
        return new PopProbe(
                request,
                oracle,
                replies,
                incarnation::read,
                popped -> {
                    popped.forEach(each ->
                            ledger.delivered(each.receipt(), each.number(), each.invisibleMs()));
                    to.accept(popped);
                });
    }

    private static PopCommand.Parameters popRequest(
            String group, String topic, int messages, long invisibleMs, long waitMs) {
        return new PopCommand.Parameters(
                group,
                topic,
                retryTopic(group, topic),
                PopCommand.ANY_QUEUE,
                messages,
                1 << 20,
                invisibleMs,
                true,
                false,
                waitMs);
    }

    private static String retryTopic(String group, String topic) {
        return "%RETRY%" + group + "_" + topic;
    }

    /**
     * Keeps delivered messages so that later requests can acknowledge them or change their
     * invisible time. If more than {@code HELD_MAX} are kept, the oldest are dropped without an
     * acknowledgement.
     */
    private void keep(List<Popped> popped) {
        held.addAll(popped);
        while (held.size() > HELD_MAX) {
            held.removeFirst();
        }
    }

    /**
     * Removes and returns a random message that a consumer holds. Occasionally the message is not
     * removed, so that its POP receipt is used twice.
     */
    private Popped pick() {
        int index = random.nextInt(held.size());
        return random.nextInt(4) == 0 ? held.get(index) : held.remove(index);
    }

    private void acknowledge(GroupEngine engine, Popped popped) {
        Popped[] request = {popped};
        long requestedNs = ledger.nowNs();
        ReplyTracker.PendingReply pending =
                replies.expect(
                        "acknowledge " + popped,
                        () -> {
                            settling.remove(request);
                            ledger.settled(popped.receipt(), popped.number(), requestedNs);
                        },
                        refusal -> {
                            settling.remove(request);
                            if (refusal.reason() == Refusal.Reason.IN_DOUBT) {
                                ledger.possiblySettled(popped.receipt(), popped.number());
                            }
                        });
        settling.add(request);
        engine.pops()
                .acknowledge(popped.receipt().group(), List.of(popped.receipt()), reply(pending));
    }

    private void change(GroupEngine engine, Popped popped) {
        int invisibleMs = random.nextInt(INVISIBLE_MS_MAX);
        PopReceipt before = popped.receipt();
        Popped[] request = {popped};
        changing.add(request);
        ReplyTracker.PendingReply pending =
                replies.expect("change " + popped, () -> {}, refusal -> {});
        engine.pops()
                .changeInvisible(
                        before,
                        invisibleMs,
                        random.nextBoolean(),
                        new Reply<>() {
                            @Override
                            public void done(Long popTimeMs) {
                                pending.committed();
                                changing.remove(request);
                                PopReceipt next =
                                        new PopReceipt(
                                                before.group(),
                                                before.queue(),
                                                before.offset(),
                                                popTimeMs);
                                ledger.changed(before, next, popped.number(), invisibleMs);
                                keep(List.of(new Popped(next, popped.number(), invisibleMs)));
                            }

                            @Override
                            public void refused(Refusal refusal) {
                                pending.refused(refusal);
                                changing.remove(request);
                                if (refusal.reason() == Refusal.Reason.IN_DOUBT) {
                                    ledger.possiblyChanged(before, popped.number());
                                }
                            }
                        });
    }

    /** Records the outcome of all in-flight requests as unknown after a node crash. */
    void crash() {
        settling.forEach(
                request -> ledger.possiblySettled(request[0].receipt(), request[0].number()));
        changing.forEach(
                request -> ledger.possiblyChanged(request[0].receipt(), request[0].number()));
        settling.clear();
        changing.clear();
    }

    /**
     * Redelivers a message whose invisible time has expired, as the broker does. The redelivered
     * copy gets a new message number. If the message no longer exists, acknowledges the delivery
     * instead.
     */
    void expired(Incarnation incarnation, PopExpired expired) {
        expirations++;
        PopReceipt receipt = expired.receipt();
        boolean[] isFound = new boolean[1];
        incarnation
                .store()
                .queue(receipt.queue())
                .read(
                        receipt.offset(),
                        new QueueIndex.Limits(1, 1, 1),
                        tags -> true,
                        (offset, message) -> {
                            isFound[0] = offset == receipt.offset();
                            if (isFound[0]) {
                                replace(
                                        incarnation.engine(),
                                        receipt,
                                        CommittedMessage.view(message));
                            }
                            return true;
                        });
        if (!isFound[0]) {
            incarnation
                    .engine()
                    .pops()
                    .acknowledge(
                            receipt.group(),
                            List.of(receipt),
                            reply(replies.expect("give up", () -> {}, refusal -> {})));
        }
    }

    private void replace(GroupEngine engine, PopReceipt receipt, StoredMessage stored) {
        ByteBuffer body = ByteBuffer.allocate(Long.BYTES);
        body.putLong(0, ledger.copyOf(stored.body().getLong(0)));
        MessageDraft draft = new MessageDraft(body, ByteBuffer.allocate(0));
        boolean isRetry = stored.topic().startsWith("%RETRY%");
        String topic = isRetry ? stored.topic() : retryTopic(receipt.group(), stored.topic());
        ReplyTracker.PendingReply pending =
                replies.expect("replace " + receipt, () -> {}, refusal -> {});
        engine.pops()
                .replace(
                        receipt,
                        new SendCommand(topic, 0, 1, List.of(draft)) {
                            @Override
                            public void committed() {
                                pending.committed();
                            }

                            @Override
                            public void refused(Refusal refusal) {
                                pending.refused(refusal);
                            }
                        });
    }

    private static Reply<Integer> reply(ReplyTracker.PendingReply pending) {
        return new Reply<>() {
            @Override
            public void done(Integer settled) {
                pending.committed();
            }

            @Override
            public void refused(Refusal refusal) {
                pending.refused(refusal);
            }
        };
    }

    /** Consumes and acknowledges messages until no more arrive, then checks that none was lost. */
    void drain(Incarnation incarnation, EventLoop loop, int topics) {
        long before = incarnation.store().status().appliedPosition();
        int quiet = 0;
        for (int round = 0; quiet < QUIET_ROUNDS && round < ROUNDS_MAX; round++) {
            int[] received = new int[1];
            int expired = expirations;
            for (int group = 0; group < GROUPS; group++) {
                for (int topic = 0; topic < topics; topic++) {
                    PopCommand.Parameters request =
                            popRequest(
                                    "pop-" + group,
                                    "topic-" + topic,
                                    DRAIN_MESSAGES,
                                    DRAIN_INVISIBLE_MS,
                                    0);
                    incarnation
                            .engine()
                            .pops()
                            .pop(
                                    probe(
                                            incarnation,
                                            request,
                                            popped -> {
                                                received[0] += popped.size();
                                                popped.forEach(each ->
                                                        acknowledge(incarnation.engine(), each));
                                            }));
                }
            }
            loop.runUntil(loop.nowNs() + ROUND_NS);
            // The round is not idle if an invisible time expired, because that message is still to
            // be redelivered. Redelivery takes several attempts on a full disk.
            boolean isQuiet =
                    received[0] == 0
                            && expirations == expired
                            && incarnation.engine().replica().isMaster();
            quiet = isQuiet ? quiet + 1 : 0;
        }
        for (int group = 0; group < GROUPS; group++) {
            ledger.checkNoneLost(
                    "pop-" + group, before, incarnation.engine().view(), incarnation.store());
        }
    }

    private String group() {
        return "pop-" + random.nextInt(GROUPS);
    }
}
