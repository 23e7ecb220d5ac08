package io.waystation.raft.engine;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;

import io.waystation.raft.ProposalListener;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicBoolean;

/** An in-flight proposal, which notifies its listener exactly once. */
final class Proposal implements Closure {
    private static final Logger log = LoggerFactory.getLogger(Proposal.class);

    private final ProposalListener listener;
    private final AtomicBoolean isDone = new AtomicBoolean();

    Proposal(ProposalListener listener) {
        this.listener = listener;
    }

    void applied(long index) {
        if (isDone.compareAndSet(false, true)) {
            notifyListener(listener, index, null);
        }
    }

    /** Called by SOFAJRaft when the proposal was rejected or its outcome is unknown. */
    @Override
    public void run(Status status) {
        if (isDone.compareAndSet(false, true)) {
            String reason = "This node is no longer the leader; the proposal may still commit: ";
            notifyListener(
                    listener,
                    0,
                    new WaystationException(Category.RETRY, reason + status.getErrorMsg()));
        }
    }

    static void refuse(ProposalListener listener, Category category, String reason) {
        notifyListener(
                listener, 0, new WaystationException(category, reason + "; nothing was proposed"));
    }

    private static void notifyListener(
            ProposalListener listener, long index, @Nullable WaystationException failure) {
        try {
            listener.done(index, failure);
        } catch (RuntimeException failed) {
            log.error("A listener for a command failed", failed);
        }
    }
}
