package io.waystation.controller.protocol;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Resends a command to the controller until the controller's state shows its outcome. The command
 * must be idempotent.
 *
 * @param <T> the type of the outcome
 */
final class RetryingCommand<T> {
    private static final long POLL_DELAY_NS = 30_000_000;
    private static final long RETRY_INTERVAL_NS = 200_000_000;

    /** The number of changed entries above which a command is too large to send at each poll. */
    private static final int SMALL_CHANGE_MAX = 500;

    private static final long LARGE_RESEND_INTERVAL_NS = 1_500_000_000L;

    /**
     * The time after which the command is no longer resent. The final poll of the controller's
     * state takes at most three more seconds, so the operation stays below its documented limit of
     * ten seconds.
     */
    private static final long TIMEOUT_NS = 3_500_000_000L;

    private final NodeMastership node;
    private final AdminClient admin;
    private final ControllerCommand command;
    private final Function<ControllerState, Optional<T>> outcome;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final long deadlineNs;
    private long sentNs;

    private RetryingCommand(
            NodeMastership node,
            AdminClient admin,
            ControllerCommand command,
            Function<ControllerState, Optional<T>> outcome) {
        this.node = node;
        this.admin = admin;
        this.command = command;
        this.outcome = outcome;
        deadlineNs = node.environment().clock().monotonicNs() + TIMEOUT_NS;
    }

    /**
     * Submits a command. Must be called on the node's executor, where the responses arrive.
     *
     * @param outcome derives the outcome from the controller's state; returns empty while the
     *     command is undecided
     */
    static <T> CompletionStage<T> submit(
            NodeMastership node,
            AdminClient admin,
            ControllerCommand command,
            Function<ControllerState, Optional<T>> outcome) {
        RetryingCommand<T> retrying = new RetryingCommand<>(node, admin, command, outcome);
        retrying.send();
        return retrying.result;
    }

    private void send() {
        sentNs = node.environment().clock().monotonicNs();
        node.sendCommand(command);
        node.executor().schedule(POLL_DELAY_NS, this::poll);
    }

    private void retry() {
        if (command instanceof ChangeKeyValues change
                && change.changes().size() > SMALL_CHANGE_MAX
                && node.environment().clock().monotonicNs() - sentNs < LARGE_RESEND_INTERVAL_NS) {
            poll();
        } else {
            send();
        }
    }

    private void poll() {
        admin.view()
                .whenComplete((view, failure) -> {
                    Optional<T> known =
                            view == null ? Optional.empty() : outcome.apply(view.state());
                    if (known.isPresent()) {
                        result.complete(known.get());
                    } else if (node.environment().clock().monotonicNs() - deadlineNs >= 0) {
                        result.completeExceptionally(
                                new WaystationException(
                                        Category.RETRY,
                                        Text.of(
                                                "CHANGE_TIMED_OUT",
                                                "The change timed out and may still be"
                                                        + " applied: check before you retry")));
                    } else {
                        node.executor().schedule(RETRY_INTERVAL_NS, this::retry);
                    }
                });
    }
}
