package io.waystation.gateway.session;

import io.waystation.internal.access.ClientRights;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.tls.NodeTls;
import io.waystation.spi.GroupName;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.jms.ResumableLink;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestHandler;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * Opens sockets to masters on behalf of one client. Confined to the thread of the client's
 * connection.
 */
public final class MasterAccess {
    private static final int CONNECT_MS = 1_000;

    private final NodeView node;
    private final Caller caller;
    private final Identity identity;
    private final Routes routes;

    MasterAccess(NodeView node, Caller caller, Identity identity) {
        this.node = node;
        this.caller = caller;
        this.identity = identity;
        routes = new Routes(node, caller.address().getAddress());
    }

    public Caller caller() {
        return caller;
    }

    /** Returns the name of the client user, or an empty string for an anonymous client. */
    public String user() {
        ClientRights user = identity.user();
        return user == null ? "" : user.accessKey();
    }

    /** Returns the address of a master that has a topic, or null if none is known. */
    public @Nullable String masterOf(String topic) {
        for (GroupName group : node.routes().queues(topic).keySet()) {
            BrokerRoute master = routes.master(group);
            if (master != null) {
                return master.address();
            }
        }
        return null;
    }

    /** Opens a socket whose requests are signed as the client's user. */
    public CompletableFuture<RemotingChannel> connect(String address, RequestHandler handler) {
        NodeTls tls = node.tls();
        RemotingOptions options =
                new RemotingOptions()
                        .tls(
                                TlsOptions.dynamic(
                                        tls::isEnabled,
                                        tls::isEnforced,
                                        () -> node.access().certificates().clientContext(tls)))
                        .credentials(identity::credentials)
                        // A link that stopped reading because of its own requests would deadlock
                        // with its master.
                        .writeHighBytes(4 * ResumableLink.IN_FLIGHT_BYTES_MAX)
                        .followDns(true);
        return new RemotingClient(IoThreads.of(caller.loop()), handler, options)
                .connectDirectly(Addresses.parse(address), CONNECT_MS);
    }

    /** Adds the client's address to the first request of a socket. */
    public RemotingCommand introduce(RemotingCommand first) {
        return node.relayKey().addClient(first, caller.address());
    }

    /** Returns the client's zone; empty if its address belongs to none. */
    public String zone() {
        return routes.zone();
    }

    Identity identity() {
        return identity;
    }
}
