package io.waystation.webapp.input;

import jakarta.servlet.ServletRequest;

import org.eclipse.jetty.ee11.servlet.ServletContextRequest;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.websocket.core.WebSocketConnection;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;

/**
 * Limits the connections that no signed-in user has used, by closing the oldest. A new connection
 * therefore always gets the chance to present its credentials. Thread-safe.
 */
public final class AnonymousConnections implements Connection.Listener {
    private static final int CONNECTIONS_MAX = 512;

    private final int limit;
    private final SequencedSet<EndPoint> sockets = new LinkedHashSet<>();

    /** Creates a limit that leaves at least half of a server's connections to signed-in users. */
    public AnonymousConnections(int serverConnectionsMax) {
        limit = Math.clamp(serverConnectionsMax / 2, 1, CONNECTIONS_MAX);
    }

    @Override
    public void onOpened(Connection connection) {
        // A WebSocket continues an HTTP connection, and keeps its state.
        if (!(connection instanceof WebSocketConnection)) {
            add(socket(connection)).ifPresent(EndPoint::close);
        }
    }

    private synchronized Optional<EndPoint> add(EndPoint socket) {
        sockets.removeIf(each -> !each.isOpen());
        sockets.add(socket);
        return sockets.size() > limit ? Optional.of(sockets.removeFirst()) : Optional.empty();
    }

    /** Exempts the connection of a signed-in user's request. */
    public synchronized void exempt(ServletRequest request) {
        sockets.remove(
                socket(
                        ServletContextRequest.getServletContextRequest(request)
                                .getConnectionMetaData()
                                .getConnection()));
    }

    private static EndPoint socket(Connection connection) {
        EndPoint endPoint = connection.getEndPoint();
        return endPoint instanceof EndPoint.Wrapper tls ? tls.unwrap() : endPoint;
    }
}
