package io.waystation.raft.storage;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.store.StoreDamagedException;

import org.jspecify.annotations.Nullable;

import java.util.function.LongConsumer;

/**
 * A log whose owner applies and trims it. SOFAJRaft cannot know that, and would stop a leader that
 * wants to read what is gone. It gets entries of a term that there never is; {@link
 * io.waystation.raft.rpc.GroupChannel} lets none of them go to another member.
 */
public final class OwnedFrames implements FrameOwner {
    /** Of what is trimmed. */
    public static final long TRIMMED_TERM = -1;

    private final MessageLog messages;
    private final Term since;
    private final Runnable whenAppended;
    private final LongConsumer whenCut;
    private volatile LogBounds durable;

    /**
     * @param since frames up to this term are not of the group
     * @param whenAppended called on the log's writing thread when {@link #durable} has grown
     * @param whenCut called there before such frames behind an index are cut off
     */
    public OwnedFrames(
            MessageLog messages, Term since, Runnable whenAppended, LongConsumer whenCut) {
        this.messages = messages;
        this.since = since;
        this.whenAppended = whenAppended;
        this.whenCut = whenCut;
        this.durable = messages.bounds();
    }

    /** What the log holds durably, as of the last append. Any thread. */
    public LogBounds durable() {
        return durable;
    }

    @Override
    public long firstIndex() {
        return messages.bounds().firstIndex();
    }

    @Override
    public @Nullable LogEntry trimmed(long index) {
        return index <= 0 || index >= firstIndex() ? null : placeholder(index);
    }

    /**
     * Treats an applied frame as trimmed, so that the replay after a start passes it and no
     * follower receives it. The last frame is excluded, because votes compare its term.
     */
    @Override
    public LogEntry damaged(long index, StoreDamagedException damage) {
        if (index > messages.appliedIndex() || index >= messages.bounds().lastIndex()) {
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
        durable = messages.bounds();
        whenAppended.run();
    }

    @Override
    public boolean isOlder(LogFrame frame) {
        return frame.term().compareTo(since) <= 0;
    }

    @Override
    public void cutting(long lastIndexKept) {
        LogFrame first = messages.read(lastIndexKept + 1);
        if (first != null && isOlder(first)) {
            whenCut.accept(lastIndexKept);
        }
    }

    /** Its owner trims by its own rules. */
    @Override
    public void trim(long firstIndexKept) {
        // Nothing to let go of.
    }

    @Override
    public void restart(long nextIndex) {
        throw new WaystationException(
                Category.FATAL,
                "Resetting to frame " + nextIndex + " would discard the entire log");
    }
}
