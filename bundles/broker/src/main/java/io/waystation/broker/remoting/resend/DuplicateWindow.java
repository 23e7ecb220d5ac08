package io.waystation.broker.remoting.resend;

import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.PendingMessage;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.remoting.resend.Claims.Claim;
import io.waystation.broker.remoting.resend.StoredCopies.Copy;
import io.waystation.broker.remoting.resend.StoredCopies.Period;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.MessageEntry;
import io.waystation.wire.message.Deduplication;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Finds the messages of a send that a topic has stored within its duplicate window, or within
 * {@link Deduplication#OWN_KEY_SECONDS} if it has none. The key index is the record of what was
 * stored, so the window survives failovers and restarts; see
 * docs/design/clients.md#duplicate-window. An instance serves one mastership. Thread-safe; may read
 * the disk.
 */
final class DuplicateWindow {
    /** No lookup key has a space, so none can be taken for a deduplication key. */
    private static final String INDEX_PREFIX = " ";

    private static final long MS_PER_S = 1_000;

    private static final int AMBIGUOUS_IDS_MAX = 1 << 14;

    /** The hashes of recent ambiguous sends' ids. Each replaces the one in its slot. */
    private final AtomicLongArray ambiguousIds = new AtomicLongArray(AMBIGUOUS_IDS_MAX);

    private final GroupView view;
    private final StoredCopies copies;
    private final ScheduledCopies scheduled;
    private final NodeClock clock;
    private final Claims claims;
    private final RecentKeys recent;

    /**
     * What makes a message a repeat.
     *
     * @param name its deduplication key, or else its id
     * @param isKey false if it is the id
     * @param needsContent whether the content has to match too
     * @param indexHash the hash under which the key index has an earlier copy
     */
    private record Identity(
            MessageDraft draft, String name, boolean isKey, boolean needsContent, long indexHash) {
        /** Returns a hash that all copies share. */
        long fingerprint() {
            return isKey ? indexHash : indexHash + draft.bodyCrc();
        }

        boolean names(StoredMessage stored) {
            return isKey
                    ? name.equals(keyOf(stored.propertiesBytes()))
                            && (!needsContent || SentMessage.of(draft).hasContentOf(stored))
                    : StoredCopies.hasId(stored, name);
        }

        boolean hasContentOf(StoredMessage stored) {
            return isKey
                    ? draft.body().equals(stored.body())
                    : SentMessage.of(draft).isIdenticalTo(stored);
        }

        /** HTTP computes the time anew for each request, and derives the id from the delay. */
        boolean repeats(PendingMessage pending, long sinceMs) {
            StoredMessage stored = new StoredMessage().wrap(pending.message(), 0);
            String id = MessageProperties.get(draft.properties(), PropertyName.UNIQ_KEY);
            boolean hasTime =
                    MessageProperties.has(draft.properties(), PropertyName.TIMER_DELIVER_MS);
            return stored.storeTimestamp() >= sinceMs
                    && SentMessage.of(draft).hasUntimedContentOf(stored)
                    && (!hasTime
                            || draft.deliverAtMs() == pending.dueMs()
                            || (id != null && StoredCopies.hasId(stored, id)));
        }

        boolean repeats(Identity other) {
            return isKey == other.isKey
                    && name.equals(other.name)
                    && (!needsContent || SentMessage.of(draft).equals(SentMessage.of(other.draft)));
        }
    }

    /**
     * Creates a window that has seen no send.
     *
     * @param uncheckedUntilMs the store time of the last message that another master or site wrote
     */
    DuplicateWindow(GroupView view, StoredCopies copies, NodeClock clock, long uncheckedUntilMs) {
        this.view = view;
        this.copies = copies;
        scheduled = new ScheduledCopies(view);
        this.clock = clock;
        claims = new Claims(view::appliedPosition, view::endPosition, clock);
        recent = new RecentKeys(uncheckedUntilMs, clock::wallMs);
    }

    /** Returns null if a copy of one of the messages is still being stored. */
    @Nullable Division divide(String topic, List<MessageDraft> drafts, Evidence evidence) {
        claims.releaseApplied();
        Map<Long, Claim> claimed = HashMap.newHashMap(drafts.size());
        List<@Nullable Identity> identities = new ArrayList<>(drafts.size());
        for (MessageDraft draft : drafts) {
            Identity identity = identify(topic, draft, evidence);
            if (identity != null
                    && !identity.isKey
                    && hasAmbiguousId(identity.indexHash, evidence == Evidence.KEY)) {
                identity = null;
            }
            identities.add(identity);
            if (identity != null && !claimed.containsKey(identity.indexHash)) {
                Claim claim = claims.claim(identity.indexHash, identity.fingerprint());
                if (claim == Claim.REFUSED) {
                    claims.release(claimed.keySet(), 0, false);
                    return null;
                }
                claimed.put(identity.indexHash, claim);
            }
        }
        Division division =
                new Division((position, isAcknowledged) ->
                        claims.release(claimed.keySet(), position, isAcknowledged));
        Map<Long, Identity> newest = HashMap.newHashMap(drafts.size());
        try {
            for (int i = 0; i < drafts.size(); i++) {
                Identity identity = identities.get(i);
                if (identity == null) {
                    division.addNew(drafts.get(i));
                } else if (identity.draft.deliverAtMs() != 0) {
                    if (!addScheduled(identity, division)) {
                        division.end(false);
                        return null;
                    }
                } else {
                    add(
                            topic,
                            identity,
                            claimed.get(identity.indexHash) == Claim.ONLY,
                            newest,
                            division);
                }
            }
        } catch (RuntimeException e) {
            division.end(false);
            throw e;
        }
        return division;
    }

    /**
     * Returns whether this or a recent send of an id is ambiguous. RocketMQ's client lets other
     * sends overtake one-way ones, so the id's newest message then says nothing about a retry.
     */
    private boolean hasAmbiguousId(long idHash, boolean isAmbiguous) {
        int slot = Math.floorMod(idHash, AMBIGUOUS_IDS_MAX);
        if (isAmbiguous) {
            ambiguousIds.set(slot, idHash);
        }
        return isAmbiguous || ambiguousIds.get(slot) == idHash;
    }

    /**
     * Adds a message as new or as a repeat.
     *
     * @param isIndexCurrent false if a different message with its id is in flight
     * @param newest the send's latest messages so far that are no repeats of each other, by index
     *     hash
     */
    private void add(
            String topic,
            Identity identity,
            boolean isIndexCurrent,
            Map<Long, Identity> newest,
            Division division) {
        MessageDraft draft = identity.draft;
        Identity earlier = newest.get(identity.indexHash);
        if (earlier != null && identity.repeats(earlier)) {
            division.addRepeat(
                    earlier.draft,
                    draft.body().equals(earlier.draft.body()) ? null : identity.name);
            return;
        }
        newest.put(identity.indexHash, identity);
        long toMs = recent.add(identity.fingerprint());
        Copy original = earlier == null && isIndexCurrent ? original(topic, identity, toMs) : null;
        if (original == null) {
            division.addNew(indexed(draft, identity));
        } else {
            draft.setLocation(original.queueId(), original.offset(), original.position());
            division.addRepeat(draft, original.isSame() ? null : identity.name);
        }
    }

    /**
     * Adds a scheduled message, which repeats only one that still waits. A send after the delivery
     * or the recall schedules the message again.
     *
     * @return false if the search for its original needs another step
     */
    private boolean addScheduled(Identity identity, Division division) {
        long fromMs = clock.wallMs() - Deduplication.OWN_KEY_SECONDS * MS_PER_S;
        boolean mayBeRepeat = recent.add(identity.fingerprint()) >= fromMs;
        if (mayBeRepeat && !scheduled.catchUp(fromMs)) {
            return false;
        }
        ScheduledCopies.Copy copy = mayBeRepeat ? scheduled.newest(identity.indexHash) : null;
        if (copy != null && identity.repeats(copy.message(), fromMs)) {
            PendingMessage.Content content = copy.message().content();
            MessageDraft original = content.draft().deliverAt(copy.message().dueMs());
            original.setLocation(content.queueId(), 0, copy.position());
            division.addRepeat(original, null);
        } else {
            division.addNew(indexed(identity.draft, identity));
        }
        return true;
    }

    /** Returns the stored message that one repeats, given the latest time at which it can be. */
    private @Nullable Copy original(String name, Identity identity, long toMs) {
        // The first send may have created the topic while this one waited for its claim.
        TopicSettings topic = view.topic(name);
        if (topic == null) {
            return null;
        }
        int seconds =
                identity.isKey && identity.needsContent
                        ? Deduplication.OWN_KEY_SECONDS
                        : topic.duplicateWindowSeconds();
        long fromMs = clock.wallMs() - seconds * MS_PER_S;
        if (toMs < fromMs) {
            return null;
        }
        // The store keeps the positions of the last range, so whole seconds spare it a search.
        Copy copy =
                copies.newest(
                        topic,
                        identity.indexHash,
                        new Period(fromMs - fromMs % MS_PER_S, toMs),
                        stored -> stored.storeTimestamp() >= fromMs && identity.names(stored),
                        identity::hasContentOf);
        if (copy == null || identity.isKey) {
            return copy;
        }
        if (!copy.isSame()) {
            return null;
        }
        // The id may have been used for other content since.
        return toMs == Long.MAX_VALUE ? copy : original(name, identity, Long.MAX_VALUE);
    }

    private static @Nullable Identity identify(
            String topic, MessageDraft draft, Evidence evidence) {
        if (draft.half() != null
                || (draft.deliverAtMs() != 0 && evidence != Evidence.KEY_AND_CONTENT)
                || draft.reconsumeTimes() > 0) {
            return null;
        }
        String key = keyOf(draft.properties());
        if (evidence == Evidence.KEY_AND_CONTENT) {
            return key == null ? null : withContent(topic, draft, key);
        }
        if (key != null) {
            return new Identity(draft, key, true, false, KeyHash.of(topic, INDEX_PREFIX + key));
        }
        String id = MessageProperties.get(draft.properties(), PropertyName.UNIQ_KEY);
        return id == null ? null : new Identity(draft, id, false, true, KeyHash.of(topic, id));
    }

    /** The content is part of the index entry, so that any number of messages can share a key. */
    private static Identity withContent(String topic, MessageDraft draft, String key) {
        int properties = SentMessage.of(draft).untimedContent().properties().hashCode();
        String entry = INDEX_PREFIX + key + '\1' + draft.bodyCrc() + '\1' + properties;
        return new Identity(draft, key, true, true, KeyHash.of(topic, entry));
    }

    private static @Nullable String keyOf(ByteBuffer properties) {
        String key = MessageProperties.get(properties, Deduplication.KEY);
        if (key == null) {
            key = MessageProperties.get(properties, Deduplication.ARTEMIS_KEY);
        }
        return key == null || key.isEmpty() ? null : key;
    }

    /** Adds the deduplication key to the draft's index keys, in place of the last if it is full. */
    private static MessageDraft indexed(MessageDraft draft, Identity identity) {
        if (!identity.isKey) {
            return draft;
        }
        int count = Math.min(draft.keyCount() + 1, MessageEntry.KEYS_MAX);
        long[] keys = Arrays.copyOf(draft.keys(), count);
        keys[count - 1] = identity.indexHash;
        return draft.keyed(keys, count);
    }
}
