package io.waystation.raft.storage;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;

import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.FrameKind;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.store.StoreDamagedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * SOFAJRaft's log on a {@link MessageLog}. Appends, truncations and resets come from one thread,
 * reads from any.
 */
public final class MessageLogStorage implements LogStorage {
    private static final Logger log = LoggerFactory.getLogger(MessageLogStorage.class);

    private final MessageLog messages;
    private final EntryFrames frames;
    private final FrameOwner owner;
    private final LastConfigurations configurations;

    public MessageLogStorage(MessageLog messages, RecordForm form, FrameOwner owner) {
        this.messages = messages;
        this.frames = new EntryFrames(form);
        this.owner = owner;
        this.configurations = new LastConfigurations(messages.meta());
    }

    @Override
    public boolean init(LogStorageOptions options) {
        // What a killed process has written counts as durable from now on.
        append(List.of());
        configurations.cut(getLastLogIndex());
        for (LogFrame kept : configurations.all()) {
            if (kept.index() >= getFirstLogIndex() || owner.trimmed(kept.index()) != null) {
                options.getConfigurationManager().add(configuration(frames.entry(kept)));
            }
        }
        return true;
    }

    /**
     * Without learners: one that starts as such would never stand for election, not even with a
     * vote. Whoever leads takes them in again.
     */
    private static ConfigurationEntry configuration(LogEntry entry) {
        Configuration old =
                entry.getOldPeers() == null
                        ? new Configuration()
                        : new Configuration(entry.getOldPeers());
        return new ConfigurationEntry(entry.getId(), new Configuration(entry.getPeers()), old);
    }

    /** Whoever opened the log closes it. */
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
        return messages.bounds().lastIndex();
    }

    @Override
    public @Nullable LogEntry getEntry(long index) {
        LogFrame frame;
        try {
            frame = index < owner.firstIndex() ? null : messages.read(index);
        } catch (StoreDamagedException damage) {
            return owner.damaged(index, damage);
        }
        return frame == null ? owner.trimmed(index) : frames.entry(ofGroup(frame));
    }

    /** Who belonged to an older group means nothing in this one. */
    private LogFrame ofGroup(LogFrame frame) {
        return frame.kind() == FrameKind.CONFIGURATION && owner.isOlder(frame)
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

    /** Durable on return. */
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

    /** Durable on return. */
    private void append(List<LogFrame> made) {
        CountDownLatch durable = new CountDownLatch(1);
        messages.append(made, durable::countDown);
        await(durable);
    }

    private List<LogFrame> frames(List<LogEntry> entries) {
        List<LogFrame> made = new ArrayList<>(entries.size());
        long position = messages.bounds().endPosition();
        for (LogEntry entry : entries) {
            LogFrame frame = frames.frame(entry, position);
            if (frame.kind() == FrameKind.CONFIGURATION) {
                configurations.add(frame);
            } else if (frame.kind() == FrameKind.RECORD) {
                position = BatchRecord.of(frame.payload()).endPosition();
            }
            made.add(frame);
        }
        return made;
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
                        owner.restart(newFirstIndex);
                    } else {
                        owner.trim(newFirstIndex);
                    }
                });
    }

    @Override
    public boolean truncateSuffix(long lastIndexKept) {
        return attempt(
                "cut",
                () -> {
                    owner.cutting(lastIndexKept);
                    messages.truncateSuffix(lastIndexKept);
                    configurations.cut(lastIndexKept);
                });
    }

    @Override
    public boolean reset(long nextIndex) {
        return attempt(
                "reset",
                () -> {
                    owner.restart(nextIndex);
                    configurations.cut(nextIndex - 1);
                });
    }

    /** SOFAJRaft stops the member when this is false. */
    private static boolean attempt(String what, Runnable change) {
        try {
            change.run();
            return true;
        } catch (WaystationException failed) {
            log.error("Cannot {} a Raft log", what, failed);
            return false;
        }
    }
}
