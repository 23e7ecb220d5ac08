package io.waystation.gateway.queue;

import io.waystation.gateway.memory.Intake;

/** A send or a call that waits for its turn on a {@link SendLine}. */
abstract sealed class Step permits Send, DeferredCall {
    final SendLine line;

    /** The place among the steps of all lines. */
    long number;

    private long chargedBytes;
    private boolean isChargedAsBlocked;

    Step(SendLine line) {
        this.line = line;
    }

    /** Returns the memory that the step holds now. */
    abstract long memoryBytes();

    /** Brings the account of the step's memory up to date. */
    final void charge(Intake intake, boolean isBlocked) {
        release(intake);
        chargedBytes = memoryBytes();
        isChargedAsBlocked = isBlocked;
        intake.add(chargedBytes, isBlocked);
    }

    final void recharge(Intake intake) {
        charge(intake, isChargedAsBlocked);
    }

    final void release(Intake intake) {
        if (chargedBytes > 0) {
            intake.add(-chargedBytes, isChargedAsBlocked);
            chargedBytes = 0;
        }
    }
}
