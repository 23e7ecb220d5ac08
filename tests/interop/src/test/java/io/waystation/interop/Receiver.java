package io.waystation.interop;

/** A running consumer of any kind, which passes messages to an {@link Inbox}. */
interface Receiver {
    /** Fetches messages, if the consumer has no threads of its own for that. */
    void poll() throws Exception;

    /** Commits offsets now rather than at the client's interval. */
    default void commit() {}

    /** Reads the route and rebalances now rather than at the client's interval. */
    default void refresh() {}

    default void stop() {}
}
