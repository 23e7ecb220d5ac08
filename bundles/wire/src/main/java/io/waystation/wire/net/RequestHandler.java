package io.waystation.wire.net;

import io.waystation.wire.RemotingCommand;

/** Serves the requests of a server's or client's channels. */
@FunctionalInterface
public interface RequestHandler {

    /**
     * Handles a request. Called on the channel's I/O thread in order of arrival; must not block.
     * Respond at most once with {@link RemotingChannel#respond}, now or later, from any thread. The
     * request is released when this method returns, so retain it if its body is needed later (see
     * {@link RemotingCommand}).
     *
     * @throws Exception if the request fails. The peer receives the code and message of a {@link
     *     io.waystation.wire.WireException}, or SYSTEM_ERROR for any other exception. The error is
     *     logged in one line, and the channel stays open
     */
    void handle(RemotingChannel channel, RemotingCommand request) throws Exception;
}
