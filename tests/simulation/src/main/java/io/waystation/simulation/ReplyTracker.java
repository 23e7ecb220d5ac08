package io.waystation.simulation;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.simulation.Violation.Rule;

import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks all submitted commands and checks that each gets exactly one reply, unless its node
 * crashes.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class ReplyTracker {
    private final Set<PendingReply> open = new LinkedHashSet<>();
    private final Map<Refusal.Reason, Integer> refusals = new EnumMap<>(Refusal.Reason.class);
    private int acknowledged;
    private Object target = this;

    /**
     * Sets the running replica instance to which subsequent commands are submitted, so that they
     * can be identified if it crashes.
     */
    void setTarget(Object incarnation) {
        target = incarnation;
    }

    /**
     * Registers a submitted command.
     *
     * @param whenCommitted the check to run if the command is committed
     * @param whenRefused the check to run if the command is refused
     */
    PendingReply expect(String description, Runnable whenCommitted, Consumer<Refusal> whenRefused) {
        PendingReply reply = new PendingReply(description, whenCommitted, whenRefused);
        open.add(reply);
        return reply;
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    int acknowledged() {
        return acknowledged;
    }

    Map<Refusal.Reason, Integer> refusals() {
        return refusals;
    }

    /**
     * Records a node crash. From now on, a reply to any command that was in flight is a violation.
     */
    void crash() {
        open.forEach(reply -> reply.isDone = true);
        open.clear();
    }

    /**
     * Records the crash of one replica instance. From now on, a reply to any command that was in
     * flight on that instance is a violation.
     */
    void crash(Object incarnation) {
        List<PendingReply> lost =
                open.stream().filter(reply -> reply.submittedTo == incarnation).toList();
        lost.forEach(reply -> reply.isDone = true);
        lost.forEach(open::remove);
    }

    void checkAllReplied() {
        Violation.unless(
                open.isEmpty(), Rule.ONE_REPLY, "%s commands have no reply: %s", open.size(), open);
    }

    /** The expected reply to one command. */
    final class PendingReply implements Completion {
        private final String description;
        private final Runnable whenCommitted;
        private final Consumer<Refusal> whenRefused;
        private final Object submittedTo = target;
        private boolean isDone;

        private PendingReply(
                String description, Runnable whenCommitted, Consumer<Refusal> whenRefused) {
            this.description = description;
            this.whenCommitted = whenCommitted;
            this.whenRefused = whenRefused;
        }

        @Override
        public void committed() {
            complete();
            acknowledged++;
            whenCommitted.run();
        }

        @Override
        public void refused(Refusal refusal) {
            complete();
            refusals.merge(refusal.reason(), 1, Integer::sum);
            whenRefused.accept(refusal);
        }

        private void complete() {
            Violation.unless(!isDone, Rule.ONE_REPLY, "another reply to %s", description);
            isDone = true;
            open.remove(this);
        }

        @Override
        public String toString() {
            return description;
        }
    }
}
