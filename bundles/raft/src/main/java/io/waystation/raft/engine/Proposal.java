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

/** Something proposed that is under way: tells its listener once. */
final class Proposal implements Closure {
    private static final Logger log = LoggerFactory.getLogger(Proposal.class);

    private final ProposalListener listener;
    private final AtomicBoolean isDone = new AtomicBoolean();

    Proposal(ProposalListener listener) {
        this.listener = listener;
    }

    void applied(long index) {
        if (isDone.compareAndSet(false, true)) {
            tell(listener, index, null);
        }
    }

    /** Called by SOFAJRaft when it was not taken, or nobody knows what becomes of it. */
    @Override
    public void run(Status status) {
        if (isDone.compareAndSet(false, true)) {
            String why = "This node is no longer the leader; the proposal may still commit: ";
            tell(listener, 0, new WaystationException(Category.RETRY, why + status.getErrorMsg()));
        }
    }

    static void refuse(ProposalListener listener, Category category, String why) {
        tell(listener, 0, new WaystationException(category, why + "; nothing was proposed"));
    }

    private static void tell(
            ProposalListener listener, long index, @Nullable WaystationException failure) {
        try {
            listener.done(index, failure);
        } catch (RuntimeException failed) {
            log.error("A listener for a command failed", failed);
        }
    }
}
