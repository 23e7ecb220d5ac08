package io.waystation.management.cluster.plugin.rollout;

import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.Status;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The progress of installing a plugin on one node after another. Immutable. The names of its
 * components and constants are stored, and are part of the API.
 *
 * @param user who uploaded the plugin
 * @param startedMs when, in epoch milliseconds
 * @param steps one for each node, in the order of installation
 */
public record Rollout(
        PluginRelease release, String user, long startedMs, State state, List<Step> steps) {

    private static final int PROBLEM_CHARS_MAX = 500;

    /** The state of the whole rollout. */
    public enum State {
        INSTALLING,
        /** A node has failed, and the nodes before it restore what they had, in reverse order. */
        ROLLING_BACK,
        DONE,
        /**
         * The rollout has failed and ended. Its steps say whether each node has restored its jar.
         */
        ROLLED_BACK
    }

    /** The state of one node. */
    public enum StepState {
        WAITING,
        INSTALLING,
        INSTALLED,
        /** The node was unreachable. If the rollout succeeds, it installs the plugin on return. */
        DEFERRED,
        /**
         * The plugin did not start here. The node restores what it had, at the latest on return.
         */
        FAILED,
        /** The rollout failed before it reached this node. */
        UNCHANGED,
        RESTORED,
        /** The node was unreachable during the rollback, and restores what it had on return. */
        RESTORE_DEFERRED,
        /** The previous version does not run again. */
        RESTORE_FAILED
    }

    /**
     * One node's part.
     *
     * @param problem why it failed, in English; otherwise empty. Longer text ends in "..."
     */
    public record Step(String node, StepState state, Text problem) {
        public Step {
            if (problem.toString().length() > PROBLEM_CHARS_MAX) {
                problem =
                        Text.plain(problem.toString().substring(0, PROBLEM_CHARS_MAX - 3) + "...");
            }
        }

        Step to(StepState next, Text cause) {
            return new Step(node, next, cause);
        }
    }

    public Rollout {
        steps = List.copyOf(steps);
    }

    /** Returns whether nodes are still installing or rolling back. */
    public boolean inProgress() {
        return state == State.INSTALLING || state == State.ROLLING_BACK;
    }

    /** Returns the step that must end before any other begins. */
    Optional<Step> turn() {
        return switch (state) {
            case INSTALLING -> find(steps, StepState.WAITING, StepState.INSTALLING);
            case ROLLING_BACK -> find(steps.reversed(), StepState.INSTALLED);
            case DONE, ROLLED_BACK -> Optional.empty();
        };
    }

    Operation asOperation() {
        String node = turn().map(Step::node).orElse("");
        Status status =
                switch (state) {
                    case INSTALLING ->
                            Status.running(
                                    Text.of("ROLLOUT_INSTALLING", "Installing on node {0}", node));
                    case ROLLING_BACK ->
                            Status.running(
                                    Text.of(
                                            "ROLLOUT_ROLLING_BACK",
                                            "Rolling back on node {0}",
                                            node));
                    case DONE -> Status.DONE;
                    case ROLLED_BACK ->
                            Status.failed(
                                    failure()
                                            .map(step ->
                                                    Text.concat(step.node(), ": ", step.problem()))
                                            .orElse(Text.EMPTY));
                };
        return Operation.observed(
                "plugin-" + startedMs,
                OperationType.PLUGIN_ROLLOUT,
                release.name(),
                user,
                startedMs,
                status);
    }

    Optional<Step> failure() {
        return find(steps, StepState.FAILED);
    }

    /** Returns whether a node must keep the new version until a later turn decides. */
    boolean isOpenFor(String node) {
        return inProgress()
                && find(
                                steps.stream().filter(step -> step.node().equals(node)).toList(),
                                StepState.INSTALLING,
                                StepState.INSTALLED)
                        .isPresent();
    }

    /** Returns the rollout with a node's step replaced, and with the state that follows from it. */
    Rollout with(Step changed) {
        List<Step> next =
                steps.stream()
                        .map(step -> step.node().equals(changed.node()) ? changed : step)
                        .toList();
        if (find(next, StepState.FAILED).isEmpty()) {
            boolean isOpen = find(next, StepState.WAITING, StepState.INSTALLING).isPresent();
            return new Rollout(
                    release, user, startedMs, isOpen ? State.INSTALLING : State.DONE, next);
        }
        return new Rollout(
                release,
                user,
                startedMs,
                find(next, StepState.INSTALLED).isPresent()
                        ? State.ROLLING_BACK
                        : State.ROLLED_BACK,
                next.stream().map(Rollout::cancel).toList());
    }

    private static Step cancel(Step step) {
        return step.state() == StepState.WAITING || step.state() == StepState.DEFERRED
                ? step.to(StepState.UNCHANGED, Text.EMPTY)
                : step;
    }

    private static Optional<Step> find(List<Step> steps, StepState... states) {
        return steps.stream()
                .filter(step -> Stream.of(states).anyMatch(state -> state == step.state()))
                .findFirst();
    }
}
