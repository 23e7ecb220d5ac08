package io.waystation.simulation;

import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.MessageSink;
import io.waystation.spi.log.EntryKind;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * A deliberately faulty {@link MessageFinder} whose lookup by log position exposes half
 * (uncommitted transactional) messages.
 */
final class LeakyFinder implements MessageFinder {
    private final MessageFinder real;

    LeakyFinder(MessageFinder real) {
        this.real = real;
    }

    @Override
    public boolean at(long position, MessageSink sink) {
        return real.at(position, sink)
                || real.entryAt(position, EntryKind.HALF, body -> sink.accept(0, body));
    }

    @Override
    public boolean entryAt(long position, int kind, Consumer<ByteBuffer> body) {
        return real.entryAt(position, kind, body);
    }

    @Override
    public void byKey(long keyHash, long fromMs, long toMs, LongPredicate position) {
        real.byKey(keyHash, fromMs, toMs, position);
    }

    @Override
    public long earliestStoreTimeMs() {
        return real.earliestStoreTimeMs();
    }

    @Override
    public long positionAt(long timeMs) {
        return real.positionAt(timeMs);
    }

    @Override
    public long positionKeeping(long bytesMax) {
        return real.positionKeeping(bytesMax);
    }
}
