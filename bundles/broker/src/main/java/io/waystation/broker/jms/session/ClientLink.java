package io.waystation.broker.jms.session;

import io.waystation.wire.jms.JmsFields;

/** A client's socket. Implementations are thread-safe, do not block and compare by identity. */
public interface ClientLink {
    /** Pushes a {@code DELIVER} request; dropped if the link is closed. */
    void deliver(JmsFields deliveries);

    /** Returns false while the client reads too slowly. */
    boolean isWritable();

    /** Returns false from the moment {@link #close} is called or the socket is lost. */
    boolean isOpen();

    /** Returns whether the client has declared a zone other than this broker's. */
    default boolean isRemote() {
        return false;
    }

    /** Closes the socket, so that the client reconnects and repeats its unanswered requests. */
    void close();
}
