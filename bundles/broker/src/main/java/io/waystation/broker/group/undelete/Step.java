package io.waystation.broker.group.undelete;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusable;
import io.waystation.broker.group.command.Refusal;

/**
 * Continues a restoration on the group's executor once its writes have committed.
 *
 * @param outcome receives the refusal if those writes or the next step fail
 */
record Step(CommandDispatcher dispatcher, Runnable next, Completion outcome) implements Completion {

    @Override
    public void committed() {
        dispatcher.post(next, outcome);
    }

    @Override
    public void refused(Refusal refusal) {
        outcome.refused(refusal);
    }

    @Override
    public Refusable target() {
        return outcome.target();
    }
}
