package io.waystation.management.messaging.onboarding;

import io.waystation.management.Endpoint;
import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.cluster.settings.ExternalNameServers;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.messaging.onboarding.ClientAddress.Client;
import io.waystation.management.messaging.onboarding.ClientAddress.Problem;
import io.waystation.management.messaging.onboarding.ClientAddress.State;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the addresses with which clients connect, for one user. Thread-safe; calls block. */
public final class ClientAddresses {
    private final Cluster cluster;
    private final Plugins plugins;
    private final KeyValueCache store;
    private final ExternalNameServers externalNameServers;
    private final LocalNode self;

    /** The endpoints inside the nodes' network, and for other clients. They are usually equal. */
    record Networks(ClientEndpoints internal, ClientEndpoints external) {}

    public ClientAddresses(
            Cluster cluster,
            Plugins plugins,
            KeyValueCache store,
            ExternalNameServers externalNameServers,
            LocalNode self) {
        this.cluster = cluster;
        this.plugins = plugins;
        this.store = store;
        this.externalNameServers = externalNameServers;
        this.self = self;
    }

    @Endpoint(
            route = "GET /client-addresses",
            action = "SEE_PLUGINS",
            summary =
                    "Lists the address of the cluster for each kind of client, and whether it is"
                            + " open")
    public List<ClientAddress> list() {
        Networks networks = read();
        return Stream.of(Client.values())
                .map(each -> describe(each, networks, isInstalled(each)))
                .toList();
    }

    /** Checks the user's right too. */
    Networks read() {
        List<NodePort> ports = plugins.ports();
        boolean usesTls = cluster.tls().isEnabled();
        ClientEndpoints internal =
                new ClientEndpoints(split(cluster.nameServers()), self.addresses(), ports, usesTls);
        Map<String, String> external = externalNameServers.byNode();
        return new Networks(
                internal,
                external.isEmpty()
                        ? internal
                        : new ClientEndpoints(
                                split(ExternalNameServers.join(external)),
                                external,
                                ports,
                                usesTls));
    }

    private static List<String> split(String addresses) {
        return addresses.isEmpty() ? List.of() : List.of(addresses.split(";", -1));
    }

    private boolean isInstalled(Client client) {
        return client.plugin().map(each -> each.isInstalledIn(store.view().stored())).orElse(true);
    }

    /** A plugin also listens if an operator has copied its jar to the node. */
    static ClientAddress describe(Client client, Networks networks, boolean isInstalled) {
        String address = networks.external.addressOf(client);
        String internal = networks.internal.addressOf(client);
        List<Problem> problems = networks.internal.problemsOf(client);
        State state = problems.isEmpty() ? State.READY : State.PARTIAL;
        if (address.isEmpty()) {
            state = isInstalled ? State.UNAVAILABLE : State.NOT_INSTALLED;
        }
        return new ClientAddress(
                client,
                state,
                address,
                internal.equals(address) ? "" : internal,
                networks.internal.usesTls(),
                state == State.NOT_INSTALLED ? List.of() : problems);
    }
}
