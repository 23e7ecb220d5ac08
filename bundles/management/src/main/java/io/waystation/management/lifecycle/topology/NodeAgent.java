package io.waystation.management.lifecycle.topology;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.plugin.InstalledStrategies;
import io.waystation.management.cluster.plugin.StrategyOffer;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the requests that topology changes send to an individual node, such as checking whether a
 * port is free. Thread-safe.
 */
public final class NodeAgent {
    static final NodeCall<Probe, Findings> PROBE =
            new NodeCall<>("topology.probe", Probe.class, Findings.class).readOnly();
    static final NodeCall<Profile, Profile> CONFIGURE =
            new NodeCall<>("topology.configure", Profile.class, Profile.class);

    static final NodeCall<String, Offers> STRATEGIES =
            new NodeCall<>("topology.strategies", String.class, Offers.class, Duration.ofSeconds(5))
                    .readOnly();

    record Offers(List<StrategyOffer> strategies) {}

    /**
     * A request to check whether a replica could start on the given port with the given replication
     * strategy. If {@code strategy} is empty, only the port is checked.
     */
    public record Probe(int port, String strategy) {}

    /** The reasons why a replica could not start; empty if it could. */
    public record Findings(List<Text> problems) {}

    /** The zone and roles that a node will have after its next start. */
    public record Profile(String zone, List<String> roles) {}

    private final InstalledStrategies strategies;
    private final LocalSettings settings;

    public NodeAgent(LocalSettings settings, InstalledStrategies strategies) {
        this.strategies = strategies;
        this.settings = settings;
    }

    public void serve(NodeCalls calls) {
        calls.serve(PROBE, this::probe);
        calls.serve(STRATEGIES, _ -> new Offers(strategies.list()));
        calls.serve(CONFIGURE, this::configure);
    }

    private Profile configure(Profile profile) {
        try {
            Map<String, String> _ =
                    settings.change(
                            Map.of(
                                    "node.zone",
                                    profile.zone(),
                                    "node.roles",
                                    String.join(",", profile.roles())));
            return profile;
        } catch (IllegalArgumentException e) {
            throw new ManagementException(ManagementException.Reason.INVALID, Text.of(e), e);
        }
    }

    private Findings probe(Probe probe) {
        Map<String, String> values = settings.read();
        List<Text> problems = new ArrayList<>();
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(
                    new InetSocketAddress(values.getOrDefault("bind.address", ""), probe.port()));
        } catch (IOException | IllegalArgumentException e) {
            problems.add(
                    Text.of(
                                    "PORT_UNAVAILABLE",
                                    "port {0} cannot be opened ({1})",
                                    probe.port(),
                                    Text.of(e))
                            .at("port"));
        }
        List<StrategyOffer> offers = strategies.list();
        Optional<StrategyOffer> offer =
                offers.stream().filter(each -> each.name().equals(probe.strategy())).findFirst();
        if (!probe.strategy().isEmpty() && offer.isEmpty()) {
            problems.add(
                    Text.of(
                                    "STRATEGY_UNKNOWN",
                                    "strategy {0} is not one of {1}",
                                    probe.strategy(),
                                    strategies.names())
                            .at("strategy"));
        }
        if (offer.filter(each -> !each.isUsable()).isPresent()) {
            problems.add(
                    Text.of(
                                    "STRATEGY_NEEDS_SYNC_FLUSH",
                                    "strategy {0} requires store.flush=sync",
                                    probe.strategy())
                            .at("strategy"));
        }
        return new Findings(problems);
    }
}
