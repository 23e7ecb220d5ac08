package io.waystation.broker.jms.request;

import io.waystation.wire.jms.JmsFields;

/** A client's socket. Implementations are thread-safe, do not block and compare by identity. */
public interface ClientLink {
    /**
     * Pushes a {@code DELIVER} request to the client. The request is dropped if the socket is
     * closed.
     */
    void deliver(JmsFields deliveries);

    /**
     * Returns whether the socket accepts more data. Returns false while the client reads too
     * slowly.
     */
    boolean isWritable();

    /**
     * Runs a task once the socket accepts more data, on any thread. It replaces a task that still
     * waits.
     */
    void whenWritable(Runnable task);

    /**
     * Returns whether the socket is open. Returns false as soon as {@link #close} is called or the
     * connection is lost.
     */
    boolean isOpen();

    /** Returns whether the client has declared a zone other than this broker's. */
    default boolean isRemote() {
        return false;
    }

    /** Returns the client's {@code host:port}, or an empty string if it has none. */
    default String address() {
        return "";
    }

    /** Names the JMS client id of the socket's connection, for operators to see. */
    default void identify(String clientId) {}

    /**
     * Returns the delivery ids that have arrived since the last call, if this is an acknowledgement
     * socket. One that the client has closed stays open until its last id can be taken.
     */
    default long[] takeAcknowledged() {
        return new long[0];
    }

    /** Closes the socket, so that the client reconnects and repeats its unanswered requests. */
    void close();
}
