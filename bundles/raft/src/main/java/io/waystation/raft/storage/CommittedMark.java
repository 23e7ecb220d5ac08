package io.waystation.raft.storage;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.log.LogBounds;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Set;

/**
 * A replacement for SOFAJRaft's snapshot storage, used when the log's owner persists the applied
 * state itself. It stores only a checkpoint of the commit index (the mark), so that startup need
 * not replay the entire log.
 *
 * <p>It never lets SOFAJRaft complete or copy a snapshot. After a snapshot, SOFAJRaft would stop
 * replicating earlier entries, which other members may still need.
 */
public final class CommittedMark implements SnapshotStorage {
    private static final Logger log = LoggerFactory.getLogger(CommittedMark.class);
    private static final String NAME = "raft-committed";

    private final MessageLog messageLog;
    private final List<String> voters;

    /**
     * Creates the storage for a log.
     *
     * @param voters the voters to assume if the log was trimmed before a commit index was first
     *     saved
     */
    public CommittedMark(MessageLog messageLog, List<String> voters) {
        this.messageLog = messageLog;
        this.voters = voters;
    }

    /**
     * Advances the saved commit index to the log's first frame if the log was trimmed beyond it.
     * This is safe because only committed frames are trimmed.
     */
    @Override
    public boolean init(Void nothing) {
        SnapshotMeta mark = read();
        long first = messageLog.bounds().firstIndex();
        long marked = mark == null ? 0 : mark.getLastIncludedIndex();
        LogFrame frame = first > marked + 1 ? messageLog.read(first) : null;
        if (frame != null) {
            SnapshotMeta.Builder moved =
                    mark == null ? SnapshotMeta.newBuilder().addAllPeers(voters) : mark.toBuilder();
            write(
                    moved.setLastIncludedIndex(first)
                            .setLastIncludedTerm(frame.term().value())
                            .build());
        }
        return true;
    }

    /**
     * Saves the initial commit index for a Raft group that starts on an existing log.
     *
     * @param index the known commit index of that log
     */
    public void initialize(long index) {
        LastConfigurations.clear(messageLog.meta());
        LogBounds bounds = messageLog.bounds();
        LogFrame frame = messageLog.read(index);
        Term term = frame == null ? bounds.lastTerm() : frame.term();
        write(
                SnapshotMeta.newBuilder()
                        .setLastIncludedIndex(index)
                        .setLastIncludedTerm(term.value())
                        .addAllPeers(voters)
                        .build());
    }

    /**
     * Saves the commit index in {@code mark}. All frames up to that index must be committed and in
     * the local log. A failure is only logged, because the next save replaces this one.
     */
    public void save(SnapshotMeta mark) {
        try {
            // Omit the learners, because a member that restarts as a learner never becomes a
            // candidate.
            write(mark.toBuilder().clearLearners().clearOldLearners().build());
        } catch (WaystationException failed) {
            log.warn("Failed to save the commit index: {}", failed.getMessage());
        }
    }

    /** Returns the saved commit index, or 0 if there is none. */
    public long index() {
        SnapshotMeta mark = read();
        return mark == null ? 0 : mark.getLastIncludedIndex();
    }

    private @Nullable SnapshotMeta read() {
        byte[] stored = messageLog.meta().get(NAME);
        try {
            SnapshotMeta mark = stored == null ? null : SnapshotMeta.parseFrom(stored);
            return mark == null || mark.getLastIncludedIndex() == 0 ? null : mark;
        } catch (InvalidProtocolBufferException damaged) {
            throw new WaystationException(
                    Category.FATAL, "The saved commit index is damaged", damaged);
        }
    }

    private void write(SnapshotMeta mark) {
        messageLog.meta().put(NAME, mark.toByteArray());
    }

    @Override
    public void shutdown() {
        // Nothing to close.
    }

    @Override
    public boolean setFilterBeforeCopyRemote() {
        return false;
    }

    @Override
    public SnapshotWriter create() {
        return new Writer();
    }

    @Override
    public @Nullable SnapshotReader open() {
        SnapshotMeta mark = read();
        return mark == null ? null : new Reader(mark);
    }

    @Override
    public @Nullable SnapshotReader copyFrom(String uri, SnapshotCopierOptions options) {
        return null;
    }

    @Override
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
        return null;
    }

    @Override
    public void setSnapshotThrottle(SnapshotThrottle throttle) {
        // Nothing is copied.
    }

    private static final class Writer extends SnapshotWriter {
        @Override
        public boolean init(Void nothing) {
            return true;
        }

        @Override
        public void shutdown() {
            // Nothing to close.
        }

        @Override
        public boolean saveMeta(SnapshotMeta mark) {
            return false;
        }

        @Override
        public boolean addFile(String name, Message meta) {
            return false;
        }

        @Override
        public boolean removeFile(String name) {
            return false;
        }

        @Override
        public void close(boolean keepsDataOnError) {
            // Nothing to close.
        }

        @Override
        public void close() {
            // Nothing to close.
        }

        @Override
        public String getPath() {
            return NAME;
        }

        @Override
        public Set<String> listFiles() {
            return Set.of();
        }

        @Override
        public @Nullable Message getFileMeta(String name) {
            return null;
        }
    }

    private static final class Reader extends SnapshotReader {
        private final SnapshotMeta mark;

        Reader(SnapshotMeta mark) {
            this.mark = mark;
        }

        @Override
        public boolean init(Void nothing) {
            return true;
        }

        @Override
        public void shutdown() {
            // Nothing to close.
        }

        @Override
        public SnapshotMeta load() {
            return mark;
        }

        @Override
        public String generateURIForCopy() {
            return NAME;
        }

        @Override
        public void close() {
            // Nothing to close.
        }

        @Override
        public String getPath() {
            return NAME;
        }

        @Override
        public Set<String> listFiles() {
            return Set.of();
        }

        @Override
        public @Nullable Message getFileMeta(String name) {
            return null;
        }
    }
}
