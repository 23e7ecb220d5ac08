package io.waystation.simulation;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.simulation.Violation.Rule;
import io.waystation.wire.message.StoredMessage;

import java.util.List;

/** A send command that can check its messages against the committed log when it is acknowledged. */
final class SendProbe extends SendCommand {
    private final Oracle oracle;
    private final Completion reply;
    private final long firstNumber;
    private boolean mayBePending;

    /** A callback that verifies a send when the send is acknowledged. */
    @FunctionalInterface
    interface Check {
        void acknowledged(SendProbe send);
    }

    /**
     * Creates the command.
     *
     * @param firstNumber the number of the first message; the others are numbered consecutively
     */
    SendProbe(
            Oracle oracle,
            Check check,
            ReplyTracker replies,
            String topic,
            int queueId,
            List<MessageDraft> messages,
            long firstNumber) {
        super(topic, queueId, 4, messages);
        this.oracle = oracle;
        this.firstNumber = firstNumber;
        this.reply =
                replies.expect(
                        "send " + firstNumber + " to " + topic,
                        () -> check.acknowledged(this),
                        this::checkRefused);
    }

    /** Marks the messages as scheduled or half messages, which may not be visible at once. */
    SendProbe markPending() {
        mayBePending = true;
        return this;
    }

    boolean isPending() {
        return mayBePending;
    }

    @Override
    public void committed() {
        reply.committed();
    }

    @Override
    public void refused(Refusal refusal) {
        reply.refused(refusal);
    }

    long firstNumber() {
        return firstNumber;
    }

    /**
     * Checks that every message is in the committed log with its acknowledged position, offset and
     * store time.
     */
    void checkCommitted() {
        List<MessageDraft> messages = messages();
        for (int i = 0; i < messages.size(); i++) {
            MessageDraft draft = messages.get(i);
            long number = firstNumber + i;
            CommittedMessage found = oracle.at(draft.position());
            if (found == null
                    && mayBePending
                    && oracle.pending().wasPending(draft.position(), number)) {
                continue;
            }
            if (found == null) {
                throw new Violation(
                        Rule.ACKNOWLEDGED_IS_COMMITTED,
                        "message " + number + " is acknowledged and not committed");
            }
            StoredMessage stored = found.view();
            Violation.unless(
                    found.number() == number
                            && found.offset() == draft.queueOffset()
                            && found.storeTimeMs() == storeTimeMs()
                            && stored.queueId() == queueId()
                            && stored.topic().equals(topic()),
                    Rule.ACKNOWLEDGED_IS_COMMITTED,
                    "message %s is acknowledged at %s, where message %s is",
                    number,
                    draft.position(),
                    found.number());
        }
    }

    private void checkRefused(Refusal refusal) {
        if (refusal.reason() != Refusal.Reason.IN_DOUBT) {
            for (int i = 0; i < messages().size(); i++) {
                oracle.refuse(firstNumber + i);
            }
        }
    }
}
