package com.example.waystation.hold;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;

import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The only replica of its group: its log is whole from the start, and committed is what is forced.
 * All methods run on the group's executor; the log calls back on a thread of its own, which touches
 * nothing here but final fields.
 */
final class HoldReplica implements Replica {
    private static final long TRY_AGAIN_NS = TimeUnit.SECONDS.toNanos(1);

    private final ReplicaContext context;
    private final Path hold;
    private Term term = Term.NONE;
    private boolean isClosed;

    HoldReplica(ReplicaContext context, Path hold) {
        this.context = context;
        this.hold = hold;
    }

    /** Master of a term that is higher than any in the log, so than any that was ever told. */
    @Override
    public void start() {
        term = context.log().bounds().lastTerm().next();
        beginTerm();
    }

    @Override
    public void propose(Term inTerm, BatchRecord record) {
        Check.that(inTerm.equals(term), "proposed in term %s, not %s", inTerm, term);
        if (Files.exists(hold)) {
            // Nothing was appended: clients are told to try again.
            throw new WaystationException(
                    Category.RETRY,
                    "maintenance hold: writes are rejected while " + hold + " exists");
        }
        append(FrameKind.RECORD, record.bytes(), () -> {});
    }

    @Override
    public void receive(NodeId from, ByteBuffer message) {
        throw new WaystationException(
                Category.ERROR, "Node " + from + " takes part in a group of one replica");
    }

    @Override
    public void close() {
        isClosed = true;
    }

    /** The term's first frame commits the log before it, too; then this replica may rule. */
    private void beginTerm() {
        if (isClosed) {
            return;
        }
        Term begun = term;
        try {
            append(
                    FrameKind.NO_OP,
                    ByteBuffer.allocate(0),
                    () -> context.listener().onMaster(begun));
        } catch (WaystationException e) {
            if (e.category() != Category.RETRY) {
                throw e;
            }
            // The disk is full: the group can be read meanwhile.
            context.executor().schedule(TRY_AGAIN_NS, this::beginTerm);
        }
    }

    private void append(FrameKind kind, ByteBuffer payload, Runnable whenCommitted) {
        long index = context.log().bounds().lastIndex() + 1;
        context.log()
                .append(
                        List.of(new LogFrame(index, term, kind, payload)),
                        () -> {
                            context.listener().onCommitted(index);
                            whenCommitted.run();
                        });
    }
}
