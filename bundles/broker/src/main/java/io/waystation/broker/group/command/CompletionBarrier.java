package io.waystation.broker.group.command;

import org.jspecify.annotations.Nullable;

/**
 * Waits for a fixed number of completions, and then completes a delegate: as refused if any of them
 * was refused, otherwise as committed. Called on the group's executor or on the submitting thread.
 */
public final class CompletionBarrier implements Completion {
    private final Completion delegate;
    private int remaining;
    private @Nullable Refusal refusal;

    public CompletionBarrier(int count, Completion delegate) {
        this.remaining = count;
        this.delegate = delegate;
    }

    @Override
    public void committed() {
        arrive(null);
    }

    @Override
    public void refused(Refusal cause) {
        arrive(cause);
    }

    private synchronized void arrive(@Nullable Refusal next) {
        refusal = next == null ? refusal : next;
        remaining--;
        if (remaining > 0) {
            return;
        }
        if (refusal == null) {
            delegate.committed();
        } else {
            delegate.refused(refusal);
        }
    }
}
