package io.waystation.raft.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;

import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Implements SOFAJRaft's log storage on a {@link MessageLog}. Appends, truncations and resets come
 * from one thread; reads come from any thread.
 */
public final class MessageLogStorage implements LogStorage {
    private static final Logger log = LoggerFactory.getLogger(MessageLogStorage.class);

    private final MessageLog messageLog;
    private final EntryFrames frames;
    private final FrameOwner owner;
    private final LastConfigurations configurations;

    public MessageLogStorage(MessageLog messageLog, RecordCodec codec, FrameOwner owner) {
        this.messageLog = messageLog;
        this.frames = new EntryFrames(codec);
        this.owner = owner;
        this.configurations = new LastConfigurations(messageLog.meta());
    }

    @Override
    public boolean init(LogStorageOptions options) {
        // An empty append forces an fsync. A killed process may have left unsynced frames, and
        // SOFAJRaft treats all existing frames as durable.
        append(List.of());
        configurations.truncateAfter(getLastLogIndex());
        for (LogFrame kept : configurations.all()) {
            if (kept.index() >= getFirstLogIndex() || owner.trimmed(kept.index()) != null) {
                options.getConfigurationManager().add(configuration(frames.entry(kept)));
            }
        }
        return true;
    }

    /**
     * Returns an entry's configuration without its learners. A member that starts as a learner
     * would never become a candidate, even after its promotion. The leader adds the learners again.
     */
    private static ConfigurationEntry configuration(LogEntry entry) {
        Configuration old =
                entry.getOldPeers() == null
                        ? new Configuration()
                        : new Configuration(entry.getOldPeers());
        return new ConfigurationEntry(entry.getId(), new Configuration(entry.getPeers()), old);
    }

    /** Does nothing, because the log's owner closes it. */
    @Override
    public void shutdown() {
        // Nothing to close.
    }

    @Override
    public long getFirstLogIndex() {
        return owner.firstIndex();
    }

    @Override
    public long getLastLogIndex() {
        return messageLog.bounds().lastIndex();
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        LogFrame frame;
        try {
            frame = index < owner.firstIndex() ? null : messageLog.read(index);
        } catch (StoreDamagedException damage) {
            return owner.damaged(index, damage);
        }
        return frame == null
                ? owner.trimmed(index)
                : frames.entry(maskInheritedConfiguration(frame));
    }

    /**
     * Replaces a configuration frame with a no-op if it was written before this Raft group started.
     * An earlier group's membership does not apply to this group.
     */
    private LogFrame maskInheritedConfiguration(LogFrame frame) {
        return frame.kind() == FrameKind.CONFIGURATION && owner.isInherited(frame)
                ? new LogFrame(frame.index(), frame.term(), FrameKind.NO_OP, ByteBuffer.allocate(0))
                : frame;
    }

    @Override
    @Deprecated
    public long getTerm(long index) {
        LogEntry entry = getEntry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    @Override
    public boolean appendEntry(LogEntry entry) {
        return appendEntries(List.of(entry)) == 1;
    }

    /** Appends entries and blocks until they are durable. */
    @Override
    public int appendEntries(List<LogEntry> entries) {
        boolean isDone =
                attempt(
                        "append to",
                        () -> {
                            append(frames(entries));
                            owner.appended();
                        });
        return isDone ? entries.size() : 0;
    }

    /** Appends frames and blocks until they are durable. */
    private void append(List<LogFrame> batch) {
        CountDownLatch durable = new CountDownLatch(1);
        messageLog.append(batch, durable::countDown);
        await(durable);
    }

    private List<LogFrame> frames(List<LogEntry> entries) {
        List<LogFrame> batch = new ArrayList<>(entries.size());
        long position = messageLog.bounds().endPosition();
        for (LogEntry entry : entries) {
            LogFrame frame = frames.frame(entry, position);
            if (frame.kind() == FrameKind.CONFIGURATION) {
                configurations.add(frame);
            } else if (frame.kind() == FrameKind.RECORD) {
                position = BatchRecord.of(frame.payload()).endPosition();
            }
            batch.add(frame);
        }
        return batch;
    }

    private static void await(CountDownLatch durable) {
        boolean isInterrupted = false;
        while (true) {
            try {
                durable.await();
                break;
            } catch (InterruptedException later) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean truncatePrefix(long newFirstIndex) {
        return attempt(
                "trim",
                () -> {
                    if (newFirstIndex > getLastLogIndex() + 1) {
                        owner.reset(newFirstIndex);
                    } else {
                        owner.trim(newFirstIndex);
                    }
                });
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return attempt(
                "truncate",
                () -> {
                    owner.beforeTruncate(lastIndexKept);
                    messageLog.truncateSuffix(lastIndexKept);
                    configurations.truncateAfter(lastIndexKept);
                });
    }

    @Override
    public boolean reset(long nextIndex) {
        return attempt(
                "reset",
                () -> {
                    owner.reset(nextIndex);
                    configurations.truncateAfter(nextIndex - 1);
                });
    }

    /**
     * Runs a log operation and returns whether it succeeded. SOFAJRaft stops the member after a
     * failure.
     */
    private static boolean attempt(String operation, Runnable change) {
        try {
            change.run();
            return true;
        } catch (WaystationException failed) {
            log.error("Cannot {} a Raft log", operation, failed);
            return false;
        }
    }
}
