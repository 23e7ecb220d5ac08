package io.waystation.controller.protocol;

import io.waystation.controller.ControllerCommand;
import io.waystation.controller.ControllerState;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Asks the controller for a command, again and again, until its state tells what became of it. The
 * command must come to nothing when it is carried out a second time.
 *
 * @param <T> what it can come to
 */
final class Pursuit<T> {
    private static final long LOOK_NS = 30_000_000;
    private static final long AGAIN_NS = 200_000_000;

    /** With the look at the end, which takes three seconds at the most, less than ten seconds. */
    private static final long PATIENCE_NS = 3_500_000_000L;

    private final NodeMastership node;
    private final Inquiries inquiries;
    private final ControllerCommand command;
    private final Function<ControllerState, Optional<T>> outcome;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private final long untilNs;

    private Pursuit(
            NodeMastership node,
            Inquiries inquiries,
            ControllerCommand command,
            Function<ControllerState, Optional<T>> outcome) {
        this.node = node;
        this.inquiries = inquiries;
        this.command = command;
        this.outcome = outcome;
        untilNs = node.environment().clock().monotonicNs() + PATIENCE_NS;
    }

    /**
     * To be called on the node's executor, where answers come.
     *
     * @param outcome empty while it is open
     */
    static <T> CompletionStage<T> of(
            NodeMastership node,
            Inquiries inquiries,
            ControllerCommand command,
            Function<ControllerState, Optional<T>> outcome) {
        Pursuit<T> pursuit = new Pursuit<>(node, inquiries, command, outcome);
        pursuit.ask();
        return pursuit.result;
    }

    private void ask() {
        node.request(command);
        node.executor().schedule(LOOK_NS, this::look);
    }

    private void look() {
        inquiries
                .view()
                .whenComplete(
                        (view, failure) -> {
                            Optional<T> known =
                                    view == null ? Optional.empty() : outcome.apply(view.state());
                            if (known.isPresent()) {
                                result.complete(known.get());
                            } else if (node.environment().clock().monotonicNs() - untilNs >= 0) {
                                result.completeExceptionally(
                                        new WaystationException(
                                                Category.RETRY,
                                                "The change timed out and may still be applied:"
                                                        + " check before you retry"));
                            } else {
                                node.executor().schedule(AGAIN_NS, this::ask);
                            }
                        });
    }
}
