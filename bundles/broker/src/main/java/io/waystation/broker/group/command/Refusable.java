package io.waystation.broker.group.command;

/** Receives the refusal of a command. The threading rules of {@link Completion} apply. */
@FunctionalInterface
public interface Refusable {

    /** Called when the command was not executed or its outcome is unknown. */
    void refused(Refusal refusal);

    /** Returns the receiver to which this one forwards the outcome; by default, this one. */
    default Refusable target() {
        return this;
    }
}
