package io.waystation.broker.single;

import io.waystation.internal.replication.AdoptedLog;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The replica of a standalone group. Its log is authoritative, so there is no election or log
 * reconciliation.
 */
final class SingleReplica implements Replica {
    private static final String TERM = "single-term";
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final ReplicaContext context;
    private Term term = Term.NONE;
    private long nextIndex;
    private boolean isClosed;

    SingleReplica(ReplicaContext context) {
        this.context = context;
    }

    @Override
    public void start() {
        LogBounds bounds = context.log().bounds();
        nextIndex = bounds.lastIndex() + 1;
        term = newTerm(bounds.lastTerm());
        startTerm();
    }

    @Override
    public void propose(Term inTerm, BatchRecord record) {
        Check.that(inTerm.equals(term), "proposed in term %s, which is %s", inTerm, term);
        append(FrameKind.RECORD, record.bytes(), () -> {});
    }

    @Override
    public void receive(NodeId from, ByteBuffer message) {
        throw new WaystationException(
                Category.ERROR,
                "Node " + from + " sent a replication message to a standalone group");
    }

    @Override
    public void close() {
        isClosed = true;
    }

    /** Appends the term's first frame. Once it is durable, the log before it is committed too. */
    private void startTerm() {
        if (isClosed) {
            return;
        }
        try {
            append(FrameKind.NO_OP, EMPTY, () -> context.listener().onMaster(term));
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
            context.executor().schedule(RETRY_NS, this::startTerm);
        }
    }

    private void append(FrameKind kind, ByteBuffer payload, Runnable whenCommitted) {
        long index = nextIndex;
        context.log()
                .append(
                        List.of(new LogFrame(index, term, kind, payload)),
                        () -> {
                            context.listener().onCommitted(index);
                            whenCommitted.run();
                        });
        nextIndex = index + 1;
    }

    private Term newTerm(Term ofLog) {
        byte[] stored = context.log().meta().get(TERM);
        Term last =
                stored == null
                        ? AdoptedLog.lastTerm(context.log().meta()).orElse(Term.NONE)
                        : new Term(ByteBuffer.wrap(stored).getLong());
        Term next = (last.compareTo(ofLog) > 0 ? last : ofLog).next();
        context.log()
                .meta()
                .put(TERM, ByteBuffer.allocate(Long.BYTES).putLong(next.value()).array());
        return next;
    }
}
