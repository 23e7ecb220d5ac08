package io.waystation.broker.remoting.resend;

import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupView;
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

/**
 * Finds the messages of a send that a topic has stored within its duplicate window. The key index
 * is the record of what was stored, so the window survives failovers and restarts; see decision
 * 0117. An instance serves one mastership. Thread-safe; may read the disk.
 */
final class DuplicateWindow {
    /** No lookup key has a space, so none can be taken for a deduplication key. */
    private static final String INDEX_PREFIX = " ";

    private static final long MS_PER_S = 1_000;

    private final StoredCopies copies;
    private final NodeClock clock;
    private final Claims claims;
    private final RecentKeys recent;

    /**
     * What makes a message a repeat.
     *
     * @param key the deduplication key; null if the id and the content have to match
     * @param indexHash the hash under which the key index has an earlier copy
     * @param fingerprint a hash that all copies share
     */
    private record Identity(
            MessageDraft draft, @Nullable String key, long indexHash, long fingerprint) {
        boolean matches(StoredMessage stored) {
            return key == null
                    ? SentMessage.of(draft).isIdenticalTo(stored)
                    : key.equals(keyOf(stored.propertiesBytes()));
        }

        boolean matches(Identity other) {
            return key == null
                    ? SentMessage.of(draft).equals(SentMessage.of(other.draft))
                    : key.equals(other.key);
        }
    }

    /**
     * Creates a window that has seen no send.
     *
     * @param uncheckedUntilMs the store time of the last message that another master or site wrote
     */
    DuplicateWindow(GroupView view, StoredCopies copies, NodeClock clock, long uncheckedUntilMs) {
        this.copies = copies;
        this.clock = clock;
        claims = new Claims(view::appliedPosition, view::endPosition, clock);
        recent = new RecentKeys(uncheckedUntilMs, clock::wallMs);
    }

    /** Returns null if a copy of one of the messages is still being stored. */
    SendDeduplicator.@Nullable Division divide(TopicSettings topic, List<MessageDraft> drafts) {
        claims.releaseApplied();
        Map<Long, Identity> claimed = HashMap.newHashMap(drafts.size());
        List<@Nullable Identity> identities = new ArrayList<>(drafts.size());
        for (MessageDraft draft : drafts) {
            Identity identity = identify(topic.name(), draft);
            identities.add(identity);
            if (identity != null && !claimed.containsKey(identity.fingerprint)) {
                if (!claims.tryClaim(identity.fingerprint)) {
                    claims.release(claimed.keySet(), 0);
                    return null;
                }
                claimed.put(identity.fingerprint, identity);
            }
        }
        List<MessageDraft> fresh = new ArrayList<>(drafts.size());
        List<MessageDraft> results = new ArrayList<>(drafts.size());
        try {
            for (int i = 0; i < drafts.size(); i++) {
                Identity identity = identities.get(i);
                MessageDraft original =
                        identity == null ? null : original(topic, identity, claimed);
                results.add(original == null ? drafts.get(i) : original);
                if (original == null) {
                    fresh.add(indexed(drafts.get(i), identity));
                }
            }
        } catch (RuntimeException e) {
            claims.release(claimed.keySet(), 0);
            throw e;
        }
        return new SendDeduplicator.Division(
                fresh,
                results,
                () ->
                        claims.release(
                                claimed.keySet(),
                                fresh.isEmpty() ? 0 : fresh.getLast().position()));
    }

    /** Returns a draft that has or gets the location of the first copy, or null for a new one. */
    private @Nullable MessageDraft original(
            TopicSettings topic, Identity identity, Map<Long, Identity> firstInBatch) {
        Identity first = firstInBatch.getOrDefault(identity.fingerprint, identity);
        if (first.draft != identity.draft) {
            return first.matches(identity) ? first.draft : null;
        }
        long fromMs = clock.wallMs() - topic.duplicateWindowSeconds() * MS_PER_S;
        long toMs = recent.add(identity.fingerprint);
        if (toMs < fromMs) {
            return null;
        }
        // The store keeps the positions of the last range, so whole seconds spare it a search.
        List<StoredCopies.Location> found =
                copies.find(
                        topic,
                        identity.indexHash,
                        fromMs - fromMs % MS_PER_S,
                        toMs,
                        stored -> stored.storeTimestamp() >= fromMs && identity.matches(stored));
        if (found.isEmpty()) {
            return null;
        }
        StoredCopies.Location at = found.getFirst();
        identity.draft.setLocation(at.queueId(), at.offset(), at.position());
        return identity.draft;
    }

    private static @Nullable Identity identify(String topic, MessageDraft draft) {
        if (draft.half() != null || draft.deliverAtMs() != 0 || draft.reconsumeTimes() > 0) {
            return null;
        }
        String key = keyOf(draft.properties());
        if (key != null) {
            long hash = KeyHash.of(topic, INDEX_PREFIX + key);
            return new Identity(draft, key, hash, hash);
        }
        String id = MessageProperties.get(draft.properties(), PropertyName.UNIQ_KEY);
        if (id == null) {
            return null;
        }
        long hash = KeyHash.of(topic, id);
        return new Identity(draft, null, hash, hash + draft.bodyCrc());
    }

    private static @Nullable String keyOf(ByteBuffer properties) {
        String key = MessageProperties.get(properties, Deduplication.KEY);
        if (key == null) {
            key = MessageProperties.get(properties, Deduplication.ARTEMIS_KEY);
        }
        return key == null || key.isEmpty() ? null : key;
    }

    /** Adds the deduplication key to the draft's index keys, in place of the last if it is full. */
    private static MessageDraft indexed(MessageDraft draft, @Nullable Identity identity) {
        if (identity == null || identity.key == null) {
            return draft;
        }
        int count = Math.min(draft.keyCount() + 1, MessageEntry.KEYS_MAX);
        long[] keys = Arrays.copyOf(draft.keys(), count);
        keys[count - 1] = identity.indexHash;
        return draft.keyed(keys, count);
    }
}
