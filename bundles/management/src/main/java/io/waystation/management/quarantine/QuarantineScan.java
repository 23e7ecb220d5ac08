package io.waystation.management.quarantine;

import io.waystation.spi.replication.KeptMessage;

import java.util.function.Predicate;

/** Goes through a tail in quarantine, from a message on until it has had enough. For one thread. */
abstract class QuarantineScan implements Predicate<KeptMessage> {
    private final long from;
    private long number;
    private boolean isCut;

    /**
     * @param from number of the first message that is taken
     */
    QuarantineScan(long from) {
        this.from = Math.max(0, from);
        this.number = this.from;
    }

    /** Returns the number of the message that the scan must be given first. */
    final long first() {
        return from;
    }

    /** Asked before each message; not before the first. */
    abstract boolean isEnough();

    abstract void take(long number, KeptMessage message);

    @Override
    public final boolean test(KeptMessage message) {
        isCut = number > from && isEnough();
        if (isCut) {
            return false;
        }
        take(number, message);
        number++;
        return true;
    }

    /** Number of the first that was not taken; -1: there are no more. */
    final long next() {
        return isCut ? number : -1;
    }
}
