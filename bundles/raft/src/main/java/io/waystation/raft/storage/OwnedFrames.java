package io.waystation.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;

import java.util.function.LongConsumer;

/**
 * The frames of a log that an external owner applies and trims. SOFAJRaft is not notified of the
 * trimming, and would stop a leader that reads a missing entry. This class therefore returns
 * placeholder entries with an invalid term for trimmed frames. {@link
 * io.waystation.raft.rpc.GroupChannel} never sends a placeholder to another member.
 */
public final class OwnedFrames implements FrameOwner {
    /** The term of a placeholder for a trimmed frame. */
    public static final long TRIMMED_TERM = -1;

    private final MessageLog messageLog;
    private final Term baseTerm;
    private final Runnable onAppended;
    private final LongConsumer onTruncate;
    private volatile LogBounds durable;

    /**
     * Wraps a log that an external owner applies and trims.
     *
     * @param baseTerm the group's base term; frames up to this term are inherited, meaning that
     *     they were written before the Raft group started
     * @param onAppended called on the log's writer thread when {@link #durable} has advanced
     * @param onTruncate called on that thread, with the last index to keep, before inherited frames
     *     are truncated
     */
    public OwnedFrames(
            MessageLog messageLog, Term baseTerm, Runnable onAppended, LongConsumer onTruncate) {
        this.messageLog = messageLog;
        this.baseTerm = baseTerm;
        this.onAppended = onAppended;
        this.onTruncate = onTruncate;
        this.durable = messageLog.bounds();
    }

    /** Returns the durable bounds of the log as of the last append. Thread-safe. */
    public LogBounds durable() {
        return durable;
    }

    @Override
    public long firstIndex() {
        return messageLog.bounds().firstIndex();
    }

    @Override
    public @Nullable LogEntry trimmed(long index) {
        return index <= 0 || index >= firstIndex() ? null : placeholder(index);
    }

    /**
     * Treats a damaged frame as trimmed if it has been applied, so that the replay at startup skips
     * it and no follower receives it. The last frame is excluded, because elections compare its
     * term.
     */
    @Override
    public LogEntry damaged(long index, StoreDamagedException damage) {
        if (index > messageLog.appliedIndex() || index >= messageLog.bounds().lastIndex()) {
            throw damage;
        }
        return placeholder(index);
    }

    private static LogEntry placeholder(long index) {
        LogEntry entry = new LogEntry(EntryType.ENTRY_TYPE_NO_OP);
        entry.setId(new LogId(index, TRIMMED_TERM));
        return entry;
    }

    @Override
    public void appended() {
        durable = messageLog.bounds();
        onAppended.run();
    }

    @Override
    public boolean isInherited(LogFrame frame) {
        return frame.term().compareTo(baseTerm) <= 0;
    }

    @Override
    public void beforeTruncate(long lastIndexKept) {
        LogFrame first = messageLog.read(lastIndexKept + 1);
        if (first != null && isInherited(first)) {
            onTruncate.accept(lastIndexKept);
        }
    }

    /** Does nothing, because the owner trims the log by its own retention rules. */
    @Override
    public void trim(long firstIndexKept) {
        // No frames are discarded here.
    }

    @Override
    public void reset(long nextIndex) {
        throw new WaystationException(
                Category.FATAL,
                "Resetting to frame " + nextIndex + " would discard the entire log");
    }
}
