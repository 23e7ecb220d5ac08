package io.waystation.interop;

/** A running consumer of any kind, which passes messages to an {@link Inbox}. */
interface Receiver {
    /** Fetches messages. Does nothing if the consumer fetches on its own threads. */
    void poll() throws Exception;

    /** Commits offsets immediately, without waiting for the client's timer. */
    default void commit() {}

    /** Refreshes the route and rebalances immediately, without waiting for the client's timers. */
    default void refresh() {}

    default void stop() {}
}
