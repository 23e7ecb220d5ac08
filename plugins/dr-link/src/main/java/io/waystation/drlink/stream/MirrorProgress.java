package io.waystation.drlink.stream;

import io.waystation.drlink.protocol.RecordStream;
import io.waystation.internal.site.SiteEpoch;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The latest confirmation that one replica has received from the mirror site. Thread-safe. */
public final class MirrorProgress {
    private static final long PRECEDENCE_NS =
            TimeUnit.MILLISECONDS.toNanos(3 * RecordStream.HEARTBEAT_MS);

    private @Nullable Confirmation latest;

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
     * so a shorter log counts only once the longer one is no longer being confirmed.
     */
    synchronized void update(Confirmation received) {
        if (latest == null
                || !latest.epoch().equals(received.epoch())
                || received.point().position() >= latest.point().position()
                || received.receivedNs() - latest.receivedNs() > PRECEDENCE_NS) {
            latest = received;
        }
    }
}
