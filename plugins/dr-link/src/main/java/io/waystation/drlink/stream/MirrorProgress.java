package io.waystation.drlink.stream;

import io.waystation.spi.site.SiteEpoch;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** The latest confirmation that one replica has received from the mirror site. Thread-safe. */
public final class MirrorProgress {
    private @Nullable Confirmation latest;

    /** The stream that delivered {@link #latest}, or null once that stream has ended. */
    private @Nullable Object origin;

    /**
     * Returns the latest confirmation, or empty if there has been none in the given epoch. It
     * remains available after the mirror disconnects, so check its age. The point moves back if the
     * mirror reconnects with a shorter log. Does not block.
     */
    public synchronized Optional<Confirmation> latest(SiteEpoch epoch) {
        return Optional.ofNullable(latest).filter(known -> known.epoch().equals(epoch));
    }

    /**
     * Records a confirmation. A deposed master of the mirror site can stay connected for a moment,
     * so the stream that is furthest ahead takes precedence.
     */
    synchronized void update(Object stream, Confirmation received) {
        if (latest == null
                || origin == null
                || !latest.epoch().equals(received.epoch())
                || received.point().position() >= latest.point().position()) {
            latest = received;
            origin = stream;
        }
    }

    synchronized void ended(Object stream) {
        if (stream.equals(origin)) {
            origin = null;
        }
    }
}
