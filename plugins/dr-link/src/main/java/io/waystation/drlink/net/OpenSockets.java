package io.waystation.drlink.net;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the plain TCP sockets that underlie the link's TLS connections, so that they can be
 * closed. Closing a plain socket unblocks its thread at once, whereas closing the TLS socket waits
 * for a blocked write. Thread-safe.
 */
final class OpenSockets implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenSockets.class);

    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    /** Tracks a socket, or closes it if this set is closed. */
    void add(Socket socket) {
        sockets.add(socket);
        if (isClosed) {
            discard(socket);
        }
    }

    int size() {
        return sockets.size();
    }

    void discard(Socket socket) {
        sockets.remove(socket);
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("Failed to close {}", socket, e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        sockets.forEach(this::discard);
    }
}
