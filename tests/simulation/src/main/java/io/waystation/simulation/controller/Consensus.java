package io.waystation.simulation.controller;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.controller.Verdict;
import io.waystation.simulation.env.EventLoop;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * An idealised consensus log: the total order of all controller commands, and the resulting state
 * that every voter eventually reaches.
 */
final class Consensus {
    private static final int DELAY_MAX_NS = 8_000_000;
    private static final int SLOW_ONE_IN = 20;
    private static final int SLOW_MAX_NS = 300_000_000;
    private static final long RETRY_NS = 50_000_000;
    private static final int TRIES = 10;

    private final EventLoop loop;
    private final RandomGenerator random;
    private final List<ControllerCommand> commands = new ArrayList<>();
    private final List<Consumer<ControllerCommand>> observers = new ArrayList<>();
    private final StateTransition rules;
    private ControllerState state = ControllerState.EMPTY;

    Consensus(EventLoop loop, RandomGenerator random, StateTransition rules) {
        this.loop = loop;
        this.random = random;
        this.rules = rules;
    }

    ControllerState.Outcome apply(ControllerState before, ControllerCommand command) {
        return rules.apply(before, command);
    }

    ControllerState state() {
        return state;
    }

    int size() {
        return commands.size();
    }

    ControllerCommand command(int number) {
        return commands.get(number);
    }

    /**
     * Registers an observer that is called for each committed command that the controller's state
     * machine accepts.
     */
    void observe(Consumer<ControllerCommand> observer) {
        observers.add(observer);
    }

    /**
     * Commits a command after a random delay. The command may be lost if no majority is reachable,
     * and may take effect long after its sender has crashed.
     */
    void submit(ControllerCommand command, BooleanSupplier hasMajority) {
        int max = random.nextInt(SLOW_ONE_IN) == 0 ? SLOW_MAX_NS : DELAY_MAX_NS;
        loop.after(1 + random.nextInt(max), () -> commit(command, hasMajority, TRIES));
    }

    void commit(ControllerCommand command) {
        commands.add(command);
        ControllerState.Outcome outcome = apply(state, command);
        state = outcome.state();
        if (outcome.verdict() == Verdict.CONFIRMED) {
            observers.forEach(observer -> observer.accept(command));
        }
    }

    private void commit(ControllerCommand command, BooleanSupplier hasMajority, int tries) {
        if (hasMajority.getAsBoolean()) {
            commit(command);
        } else if (tries > 1) {
            loop.after(RETRY_NS, () -> commit(command, hasMajority, tries - 1));
        }
    }
}
