package io.waystation.wire.net;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** A command that is queued for its connection's I/O thread. */
final class Outgoing {

    final Connection connection;
    final RemotingCommand command;

    /** The call that awaits a response; null for a response or a one-way request. */
    final @Nullable PendingCall call;

    /**
     * The next node in the outbox's linked list. The list is built newest first, and is reversed
     * before the commands are written.
     */
    @Nullable Outgoing next;

    Outgoing(Connection connection, RemotingCommand command, @Nullable PendingCall call) {
        this.connection = connection;
        this.command = command;
        this.call = call;
    }
}
