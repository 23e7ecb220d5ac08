package io.waystation.gateway.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** How far a connection has ended, and the calls that must finish before it may. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Departure {
    private final List<Runnable> onIdle = new ArrayList<>();
    private int unfinished;
    private Presence presence = Presence.PRESENT;

    /** How far the client has left. It only advances. */
    enum Presence {
        PRESENT,

        /** The client will send nothing more. */
        LEAVING,

        /** It also hears nothing more. */
        GONE,

        /** It has been gone for so long that only its sends may still wait. */
        OVERDUE
    }

    boolean hasReached(Presence stage) {
        return presence.compareTo(stage) >= 0;
    }

    void advanceTo(Presence stage) {
        presence = hasReached(stage) ? presence : stage;
    }

    boolean isAbandoned() {
        return hasReached(Presence.GONE);
    }

    /** Keeps the connection from ending before a call has. */
    <T> CompletableFuture<T> finishFirst(CompletableFuture<T> call) {
        begin();
        CompletableFuture<T> reported = new CompletableFuture<>();
        call.whenComplete((value, thrown) -> {
            if (thrown == null) {
                reported.complete(value);
            } else {
                reported.completeExceptionally(thrown);
            }
            end();
        });
        return reported;
    }

    /** Keeps the connection from ending before a call of {@link #end}. */
    void begin() {
        unfinished++;
    }

    void end() {
        if (--unfinished == 0 && !onIdle.isEmpty()) {
            List<Runnable> due = List.copyOf(onIdle);
            onIdle.clear();
            due.forEach(this::whenIdle);
        }
    }

    void whenIdle(Runnable action) {
        if (unfinished == 0) {
            action.run();
        } else {
            onIdle.add(action);
        }
    }
}
