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
 * Takes the place of snapshots where the owner of the log keeps the state: remembers up to where
 * the log is known to be committed, so that a start need not walk over all of it. SOFAJRaft never
 * gets to make one or to copy one: it would not send what is before the last mark, which other
 * members may need.
 */
public final class CommittedMark implements SnapshotStorage {
    private static final Logger log = LoggerFactory.getLogger(CommittedMark.class);
    private static final String NAME = "raft-committed";

    private final MessageLog messages;
    private final List<String> voters;

    /**
     * @param voters of a log that has lost its beginning before the first mark
     */
    public CommittedMark(MessageLog messages, List<String> voters) {
        this.messages = messages;
        this.voters = voters;
    }

    /** What was trimmed by the log's owner was committed, marked or not. */
    @Override
    public boolean init(Void nothing) {
        SnapshotMeta mark = read();
        long first = messages.bounds().firstIndex();
        long marked = mark == null ? 0 : mark.getLastIncludedIndex();
        LogFrame frame = first > marked + 1 ? messages.read(first) : null;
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
     * The group begins with a log that others have written.
     *
     * @param index up to which that is known to be committed
     */
    public void begin(long index) {
        LastConfigurations.forget(messages.meta());
        LogBounds bounds = messages.bounds();
        LogFrame frame = messages.read(index);
        Term term = frame == null ? bounds.lastTerm() : frame.term();
        write(
                SnapshotMeta.newBuilder()
                        .setLastIncludedIndex(index)
                        .setLastIncludedTerm(term.value())
                        .addAllPeers(voters)
                        .build());
    }

    /** All up to there is committed, and in this log. What fails is made up for by the next one. */
    public void keep(SnapshotMeta mark) {
        try {
            // Learners: as when a log is opened.
            write(mark.toBuilder().clearLearners().clearOldLearners().build());
        } catch (WaystationException failed) {
            log.warn("Failed to save the commit index: {}", failed.getMessage());
        }
    }

    /** Up to where the log was known to be committed. */
    public long index() {
        SnapshotMeta mark = read();
        return mark == null ? 0 : mark.getLastIncludedIndex();
    }

    private @Nullable SnapshotMeta read() {
        byte[] stored = messages.meta().get(NAME);
        try {
            SnapshotMeta mark = stored == null ? null : SnapshotMeta.parseFrom(stored);
            return mark == null || mark.getLastIncludedIndex() == 0 ? null : mark;
        } catch (InvalidProtocolBufferException damaged) {
            throw new WaystationException(
                    Category.FATAL, "The saved commit index is damaged", damaged);
        }
    }

    private void write(SnapshotMeta mark) {
        messages.meta().put(NAME, mark.toByteArray());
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
