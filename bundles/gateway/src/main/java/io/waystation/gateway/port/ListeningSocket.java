package io.waystation.gateway.port;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.waystation.internal.access.ClientPort.State;
import io.waystation.wire.net.Acceptor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.Consumer;

/** One of the sockets of a {@link ProtocolPort}. Guarded by that port's monitor. */
@SuppressWarnings("FutureReturnValueIgnored")
final class ListeningSocket {
    private static final Logger LOG = LoggerFactory.getLogger(ListeningSocket.class);

    private final ProtocolPort owner;
    private final String protocol;
    private @Nullable Acceptor socket;
    private @Nullable InetSocketAddress requested;

    /** The last address that was bound. A port that the system chose is reopened under it. */
    private @Nullable InetSocketAddress lastBound;

    private boolean isBinding;
    private String failure = "";

    ListeningSocket(ProtocolPort owner, String protocol) {
        this.owner = owner;
        this.protocol = protocol;
    }

    /** Accepts connections at an address, or starts to bind it. */
    void listen(InetSocketAddress address, EventLoop loop, Consumer<Channel> onAccepted) {
        if (!address.equals(requested)) {
            close(null);
        }
        if (socket != null) {
            socket.setPaused(false);
        } else if (!isBinding) {
            InetSocketAddress actual =
                    address.equals(requested) && lastBound != null ? lastBound : address;
            isBinding = true;
            requested = address;
            lastBound = null;
            Acceptor.open(actual, loop, onAccepted)
                    .whenComplete((opened, cause) -> bound(actual, opened, cause));
        }
    }

    private void bound(InetSocketAddress address, Acceptor opened, @Nullable Throwable cause) {
        synchronized (owner) {
            isBinding = false;
            if (cause == null) {
                socket = opened;
                lastBound = opened.address();
                failure = "";
                LOG.info("Protocol {} listening on {}", protocol, describe(opened.address()));
                owner.reconcile();
                return;
            }
            String text =
                    "The port of protocol %s, %s, cannot be opened (%s): stop the process that uses it, or set protocol.ports=%s@PORT. The node retries every second"
                            .formatted(protocol, describe(address), cause.getMessage(), protocol);
            if (failure.isEmpty()) {
                LOG.warn("{}", text);
            }
            failure = text;
        }
    }

    /** Lets clients queue in the socket, if it is open. */
    void pause() {
        failure = "";
        if (socket != null) {
            socket.setPaused(true);
        }
    }

    void close(@Nullable State cause) {
        if (socket != null) {
            socket.close();
            socket = null;
            LOG.info(
                    "Protocol {} stopped listening{}", protocol, cause == null ? "" : ": " + cause);
        }
    }

    /** Returns the bound address, or else the given one. */
    InetSocketAddress addressOr(InetSocketAddress configured) {
        return socket == null ? configured : socket.address();
    }

    State state(@Nullable State obstacle) {
        return socket != null
                ? State.LISTENING
                : Objects.requireNonNullElse(
                        obstacle, failure.isEmpty() ? State.STARTING : State.FAILED);
    }

    /** Returns why the socket cannot be opened; empty if nothing has failed. */
    String failure() {
        return failure;
    }

    static String describe(InetSocketAddress address) {
        return address.getAddress().getHostAddress() + ":" + address.getPort();
    }
}
