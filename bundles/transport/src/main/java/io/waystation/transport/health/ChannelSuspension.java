package io.waystation.transport.health;

import java.util.function.Predicate;

/** Disconnects some of this node's channels from all peers. Thread-safe; never blocks. */
public interface ChannelSuspension {
    /**
     * Suspends the channels whose names match, including those opened later, and resumes all
     * others. Both ends see a disconnection, and a new connection when the channel resumes.
     */
    void suspendChannels(Predicate<String> names);
}
