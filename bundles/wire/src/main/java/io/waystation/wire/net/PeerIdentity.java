package io.waystation.wire.net;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Who is at the other end of a connection: the result of its {@link PeerCheck}, and the address of
 * a relayed client. Confined to the I/O thread, except for the accessors.
 */
final class PeerIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(RemotingChannel.class);

    private final Connection connection;
    private final Channel channel;
    private final RemotingOptions options;
    private final LogLimiter logLimiter;
    private final Watchdog watchdog;
    private @Nullable PeerCheck check;
    private @Nullable String refusal;
    private boolean isAdmitted;
    private volatile String user = "";
    private volatile @Nullable InetSocketAddress relayedClient;

    PeerIdentity(
            Connection connection,
            Channel channel,
            RemotingOptions options,
            LogLimiter logLimiter,
            Watchdog watchdog) {
        this.connection = connection;
        this.channel = channel;
        this.options = options;
        this.logLimiter = logLimiter;
        this.watchdog = watchdog;
    }

    /** Returns whether a request may be served. Otherwise it has been answered or dropped. */
    boolean admits(RemotingCommand request) {
        return isAdmitted || admitFirst(request);
    }

    private boolean admitFirst(RemotingCommand request) {
        if (refusal == null) {
            try {
                authenticate();
            } catch (SSLPeerUnverifiedException e) {
                refuse(String.valueOf(e.getMessage()));
            } catch (SSLException e) {
                connection.reject(e.getMessage());
                return false;
            }
        }
        if (refusal != null) {
            connection.respond(request.response(ResponseCode.NO_PERMISSION, refusal));
            return false;
        }
        isAdmitted = true;
        RelayKey key = options.relayKey();
        if (key != null) {
            relayedClient =
                    key.client(request, connection.remoteAddress(), connection.localAddress());
        }
        return true;
    }

    private void authenticate() throws SSLException {
        PeerCheck.Factory checks = options.peerChecks();
        if (checks != null && !(channel instanceof Pipe)) {
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            PeerCheck created = checks.create(connection, tls == null ? null : tls.engine());
            user = created.authenticate();
            check = created;
        }
    }

    private void refuse(String reason) {
        refusal = reason;
        if (logLimiter.permits()) {
            LOG.warn("connection from {} refused: {}", connection.remoteAddress(), reason);
        }
        // Closing at once, with requests unread, would reset the socket and discard the response.
        watchdog.closeSoon();
    }

    /** Closes an admitted connection if its check no longer has the same result. */
    void recheck() {
        try {
            if (check != null && !check.authenticate().equals(user)) {
                connection.reject("its certificate no longer identifies the same client user");
            }
        } catch (SSLException e) {
            connection.reject(e.getMessage());
        }
    }

    String user() {
        return user;
    }

    @Nullable InetSocketAddress relayedClient() {
        return relayedClient;
    }
}
