package io.waystation.broker.group.state;

import io.waystation.internal.store.EntryReader;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.MessageSink;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/** The finder of a {@link PurgedStore}. */
record PurgedFinder(MessageFinder stored, DeletionState deletions) implements MessageFinder {

    @Override
    public boolean at(long position, MessageSink sink) {
        return !isPurged(position) && stored.at(position, sink);
    }

    @Override
    public boolean entryAt(long position, int kind, Consumer<ByteBuffer> body) {
        return !(kind == EntryKind.MESSAGE && isPurged(position))
                && stored.entryAt(position, kind, body);
    }

    /** The body of a message's entry begins with its queue and its offset. */
    private boolean isPurged(long position) {
        if (!deletions.hasPurges()) {
            return false;
        }
        boolean[] isPurged = {false};
        return stored.entryAt(
                        position,
                        EntryKind.MESSAGE,
                        body ->
                                isPurged[0] =
                                        body.getLong(body.position() + Long.BYTES)
                                                < deletions.purgedBefore(
                                                        body.getLong(body.position())))
                && isPurged[0];
    }

    @Override
    public EntryReader openEntries() {
        return stored.openEntries();
    }

    @Override
    public void byKey(long keyHash, long fromMs, long toMs, LongPredicate position) {
        stored.byKey(keyHash, fromMs, toMs, position);
    }

    @Override
    public long earliestStoreTimeMs() {
        return stored.earliestStoreTimeMs();
    }

    @Override
    public long positionAt(long timeMs) {
        return stored.positionAt(timeMs);
    }

    @Override
    public long positionKeeping(long bytesMax) {
        return stored.positionKeeping(bytesMax);
    }

    @Override
    public long bytesBefore(long position) {
        return stored.bytesBefore(position);
    }

    @Override
    public long positionFreeing(long bytes) {
        return stored.positionFreeing(bytes);
    }
}
