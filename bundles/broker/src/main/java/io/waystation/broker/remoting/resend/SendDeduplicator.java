package io.waystation.broker.remoting.resend;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.resend.StoredCopies.Copy;
import io.waystation.broker.remoting.resend.StoredCopies.Period;
import io.waystation.internal.store.QueueIndex;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchRecord;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * Recognizes repeated sends, which get the original's result. It always checks a topic that has a
 * duplicate window, and a send that has its own deduplication key. For a minute after an election,
 * it also checks the sends to other topics whose {@linkplain ClientCompatibility#hasUniqueIds ids
 * are unique}, because the previous master may have stored one without responding. Half messages,
 * and delayed ones without their own key, are never treated as duplicates. Thread-safe.
 */
public final class SendDeduplicator {
    /**
     * How far back the log is searched for the original of a duplicate send, measured from the
     * timestamp of the previous master's last record.
     */
    private static final long AGE_MS_MAX = TimeUnit.SECONDS.toMillis(10);

    /** The time after an election during which sends are checked for duplicates. */
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(60);

    private final MasterQueries masterQueries;
    private final GroupView view;
    private final HostAddress storeHost;
    private final NodeClock clock;
    private final StoredCopies copies;
    private volatile @Nullable Election election;

    /** Created on first use, because of its size. */
    private volatile @Nullable DuplicateWindow window;

    /** Whether another site may have written to the log since the election. Guarded by this. */
    private boolean mayHaveMirrored = true;

    /** The start of a mastership. */
    private record Election(long untilNs, long lastTimeMs) {}

    public SendDeduplicator(
            GroupView view, MasterQueries masterQueries, HostAddress storeHost, NodeClock clock) {
        this.masterQueries = masterQueries;
        this.view = view;
        this.storeHost = storeHost;
        this.clock = clock;
        copies = new StoredCopies(view);
    }

    /**
     * Starts the period during which sends are checked for duplicates. Must be called when this
     * node becomes master, before it writes.
     */
    public synchronized void elected(boolean isPrimarySite) {
        election = new Election(clock.monotonicNs() + WINDOW_NS, view.lastTimeMs());
        mayHaveMirrored = !isPrimarySite;
        window = null;
    }

    /** Must be called when the site's role changes. A mirror's messages arrive without a send. */
    public synchronized void siteChanged(boolean isPrimarySite) {
        mayHaveMirrored |= !isPrimarySite;
        if (mayHaveMirrored) {
            window = null;
        }
    }

    /** Returns whether a topic has a duplicate window. */
    public boolean hasWindow(String topic) {
        TopicSettings settings = view.topic(topic);
        return settings != null && settings.duplicateWindowSeconds() > 0;
    }

    /**
     * Separates the new messages of a send from the repeats. May read the disk.
     *
     * @return null if an earlier copy of a message is still being stored; call again later
     */
    public @Nullable Division divide(String topic, List<MessageDraft> messages, Evidence evidence) {
        DuplicateWindow current = window;
        return (current == null ? openWindow() : current).divide(topic, messages, evidence);
    }

    private synchronized DuplicateWindow openWindow() {
        DuplicateWindow current = window;
        if (current == null) {
            Election last = election;
            long uncheckedUntilMs =
                    last == null || mayHaveMirrored ? view.lastTimeMs() : last.lastTimeMs;
            current = new DuplicateWindow(view, copies, clock, uncheckedUntilMs);
            window = current;
        }
        return current;
    }

    /**
     * Responds to a validated send if it is a duplicate. May read the disk.
     *
     * @param counted receives the number of repeats before the response
     * @param refused called instead of responding if the group would currently refuse a new write,
     *     for example because fewer than {@code minInSync} replicas are in sync
     * @return false if the send is new and has to be stored
     */
    public boolean respondIfDuplicate(
            RemotingChannel channel,
            RemotingCommand request,
            SendRequestHeader header,
            IntConsumer counted,
            Consumer<Refusal> refused) {
        RemotingCommand response = firstResponse(request, header);
        if (response == null) {
            return false;
        }
        int count = header.batch() ? SentMessage.of(request, header).size() : 1;
        request.retain();
        masterQueries.whenWritable(
                () -> {
                    request.release();
                    counted.accept(count);
                    channel.respond(response);
                },
                refusal -> {
                    refused.accept(refusal);
                    request.release();
                });
        return true;
    }

    private @Nullable RemotingCommand firstResponse(
            RemotingCommand request, SendRequestHeader header) {
        Election last = election;
        if (last == null
                || clock.monotonicNs() - last.untilNs >= 0
                || !ClientCompatibility.hasUniqueIds(request)) {
            return null;
        }
        TopicSettings topic = view.topic(header.topic());
        List<SentMessage> messages = SentMessage.of(request, header);
        String key = messages.getFirst().uniqueKey();
        if (topic == null || key == null) {
            return null;
        }
        long keyHash = KeyHash.of(topic.name(), key);
        Period period = new Period(last.lastTimeMs - AGE_MS_MAX, last.lastTimeMs);
        Copy first =
                copies.newest(
                        topic,
                        keyHash,
                        period,
                        stored -> StoredCopies.hasId(stored, key),
                        _ -> true);
        if (first == null) {
            return null;
        }
        List<String> ids = identicalIds(topic, first, messages);
        if (ids.size() < messages.size()) {
            return null;
        }
        BitSet all = new BitSet();
        all.set(0, ids.size());
        return SendResponseHeader.writeRepeats(
                SendResponseHeader.write(
                        request.response(ResponseCode.SUCCESS),
                        String.join(",", ids),
                        first.queueId(),
                        first.offset(),
                        header.batch() ? null : key),
                all);
    }

    /**
     * Compares the messages of a send with the stored messages that start at the given location.
     * Returns the ids of the matching stored messages, up to the first mismatch. Their offsets must
     * be consecutive, because a response carries only the first offset of a batch.
     */
    private List<String> identicalIds(TopicSettings topic, Copy first, List<SentMessage> messages) {
        List<String> ids = new ArrayList<>();
        QueueIndex.Limits limits =
                new QueueIndex.Limits(messages.size(), BatchRecord.LENGTH_MAX, messages.size());
        view.queue(topic, first.queueId())
                .read(
                        first.offset(),
                        limits,
                        tags -> true,
                        (offset, bytes) -> {
                            StoredMessage stored = stored(bytes);
                            if (offset == first.offset() + ids.size()
                                    && messages.get(ids.size()).isIdenticalTo(stored)) {
                                ids.add(OffsetMessageId.encode(storeHost, stored.physicalOffset()));
                            }
                            return true;
                        });
        return ids;
    }

    private static StoredMessage stored(ByteBuffer bytes) {
        return new StoredMessage().wrap(bytes, bytes.position());
    }
}
