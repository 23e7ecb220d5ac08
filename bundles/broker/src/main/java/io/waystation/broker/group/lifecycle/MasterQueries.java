package io.waystation.broker.group.lifecycle;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;

import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Queries that only the master can answer. They run on the group's executor, in order with the
 * commands. Thread-safe; never blocks.
 */
public final class MasterQueries {
    private final ReplicaLifecycle lifecycle;
    private final CommandDispatcher dispatcher;
    private final Overlay overlay;

    public MasterQueries(
            ReplicaLifecycle lifecycle, CommandDispatcher dispatcher, Overlay overlay) {
        this.lifecycle = lifecycle;
        this.dispatcher = dispatcher;
        this.overlay = overlay;
    }

    /**
     * Runs the action on the group's executor if a write would be accepted now; otherwise reports
     * the refusal that the write would get.
     */
    public void whenWritable(Runnable action, Consumer<Refusal> refused) {
        dispatcher.post(
                () -> {
                    try {
                        Objects.requireNonNull(lifecycle.attached())
                                .replica()
                                .checkWritable(lifecycle.term());
                    } catch (WaystationException e) {
                        refused.accept(
                                new Refusal(Refusal.Reason.BUSY, String.valueOf(e.getMessage())));
                        return;
                    }
                    action.run();
                },
                refused::accept);
    }

    /** Like {@link #whenWritable}, but also refuses if the accepted write could not commit. */
    public void whenCommittable(Runnable action, Consumer<Refusal> refused) {
        whenWritable(
                () -> {
                    if (Objects.requireNonNull(lifecycle.attached()).isStranded(lifecycle.term())) {
                        refused.accept(
                                new Refusal(
                                        Refusal.Reason.BUSY,
                                        "the master has lost both an in-sync replica and the"
                                                + " controller"));
                    } else {
                        action.run();
                    }
                },
                refused);
    }

    /**
     * Replies with a queue's end offset, including the messages that this master has written but
     * not applied yet. Refused unless this replica is master.
     */
    public void proposedEnd(long queue, Reply<Long> reply) {
        dispatcher.post(() -> reply.done(overlay.nextOffset(queue)), reply);
    }

    /**
     * Replies with the log position up to which each follower has confirmed replication. Refused
     * unless this node is master.
     */
    public void followers(Reply<Map<NodeId, Long>> reply) {
        dispatcher.post(() -> reply.done(lifecycle.followers()), reply);
    }
}
