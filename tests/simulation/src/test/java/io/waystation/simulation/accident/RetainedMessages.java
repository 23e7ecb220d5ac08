package io.waystation.simulation.accident;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Tracks which acknowledged messages the chosen age limit protects. All are unread. Not
 * thread-safe.
 */
final class RetainedMessages {
    /**
     * Messages of the same age.
     *
     * @param heldHours an earlier limit that still applies, because nobody has confirmed a lower
     *     one
     */
    private record Cohort(BitSet messages, long storedHour, long heldHours) {
        Cohort heldFor(long hours) {
            return new Cohort(messages, storedHour, hours);
        }
    }

    private final MessageLedger ledger;
    private final ChosenRules rules;
    private final List<Cohort> cohorts = new ArrayList<>();
    private final BitSet assigned = new BitSet();
    private long hour;

    RetainedMessages(MessageLedger ledger, ChosenRules rules) {
        this.ledger = ledger;
        this.rules = rules;
    }

    /** Advances the time. No node may run. */
    void pass(Duration time) {
        update();
        hour += time.toHours();
    }

    /**
     * Keeps the current limit for the stored messages, before a change that no command requests.
     */
    void hold() {
        update();
        cohorts.replaceAll(each -> each.heldFor(limit(each)));
    }

    /** Applies a limit that a command has requested. */
    void release() {
        cohorts.replaceAll(each -> each.heldFor(0));
        update();
    }

    /** Returns the messages that must be readable. */
    BitSet required() {
        update();
        BitSet required = new BitSet();
        cohorts.forEach(each -> required.or(each.messages));
        return required;
    }

    private void update() {
        BitSet recent = ledger.required();
        recent.andNot(assigned);
        assigned.or(recent);
        cohorts.add(new Cohort(recent, hour, 0));
        cohorts.removeIf(each -> hour - each.storedHour >= limit(each));
    }

    private long limit(Cohort cohort) {
        return Math.max(cohort.heldHours, rules.retentionHours());
    }
}
