package io.waystation.broker.remoting.resend;

import io.waystation.broker.group.format.MessageDraft;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The messages of a send that may be a repeat, divided into new ones and repeats. Used by one
 * thread at a time.
 */
public final class Division {
    private final List<MessageDraft> fresh = new ArrayList<>();
    private final List<MessageDraft> results = new ArrayList<>();
    private final BitSet repeats = new BitSet(0);
    private final Release release;
    private @Nullable String differingKey;

    /** The arguments are those of {@link Claims#release}. */
    interface Release {
        void at(long position, boolean isAcknowledged);
    }

    Division(Release release) {
        this.release = release;
    }

    void addNew(MessageDraft message) {
        fresh.add(message);
        results.add(message);
    }

    /**
     * Adds a repeat.
     *
     * @param original a draft that has or will get the original's location
     * @param differingKey the deduplication key if the bodies differ, and otherwise null
     */
    void addRepeat(MessageDraft original, @Nullable String differingKey) {
        repeats.set(results.size());
        results.add(original);
        if (differingKey != null) {
            this.differingKey = differingKey;
        }
    }

    /** Returns the messages that have to be stored. */
    public List<MessageDraft> fresh() {
        return fresh;
    }

    /** Returns a draft for each message, which has its location once the fresh ones are stored. */
    public List<MessageDraft> results() {
        return results;
    }

    /** Returns the indexes of the repeats. */
    public BitSet repeats() {
        return repeats;
    }

    /** Returns the key of a repeat whose body differs from its original's, or null. */
    public @Nullable String differingKey() {
        return differingKey;
    }

    /** Must be called once, when the send has been acknowledged or refused. */
    public void end(boolean isAcknowledged) {
        release.at(fresh.isEmpty() ? 0 : fresh.getLast().position(), isAcknowledged);
    }
}
