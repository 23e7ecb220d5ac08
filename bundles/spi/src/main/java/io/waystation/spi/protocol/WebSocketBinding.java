package io.waystation.spi.protocol;

import java.util.List;

/**
 * How a protocol travels over WebSocket; see {@link ClientConnection#acceptWebSocket}. Immutable.
 *
 * @param protocol the protocol's name in the responses to refused requests, in ASCII
 * @param subprotocols the names to negotiate, most preferred first. A client may also offer none
 * @param prefersText whether a write that is valid UTF-8 is sent as a text message
 */
public record WebSocketBinding(String protocol, List<String> subprotocols, boolean prefersText) {
    /** Copies the names. */
    public WebSocketBinding {
        subprotocols = List.copyOf(subprotocols);
    }
}
