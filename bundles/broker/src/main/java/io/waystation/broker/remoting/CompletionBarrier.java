package io.waystation.broker.remoting;

import io.waystation.broker.group.Completion;
import io.waystation.broker.group.Refusal;

import org.jspecify.annotations.Nullable;

/**
 * Completes when so many have, in the way of the worst. On the executor, or on the caller's thread.
 */
public final class CompletionBarrier implements Completion {
    private final Completion all;
    private int left;
    private @Nullable Refusal refusal;

    public CompletionBarrier(int count, Completion all) {
        this.left = count;
        this.all = all;
    }

    @Override
    public void committed() {
        one(null);
    }

    @Override
    public void refused(Refusal one) {
        one(one);
    }

    private synchronized void one(@Nullable Refusal next) {
        refusal = next == null ? refusal : next;
        left--;
        if (left > 0) {
            return;
        }
        if (refusal == null) {
            all.committed();
        } else {
            all.refused(refusal);
        }
    }
}
