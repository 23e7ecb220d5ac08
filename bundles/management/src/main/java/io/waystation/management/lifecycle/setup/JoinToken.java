package io.waystation.management.lifecycle.setup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.internal.topology.NodeInfo;
import io.waystation.internal.topology.Topology;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.spi.NodeId;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A join token: the information that a node needs to join a cluster, encoded as text that an
 * operator copies. Anyone who has the token can join.
 *
 * @param settings the settings that the joining node adopts unchanged
 * @param nodes the seed nodes, as {@code id@host:port}; they are controller voters
 * @param nameServers the name server addresses, as {@code host:port}
 * @param exchanges the addresses at which name servers exchange routes, as {@code host:port}
 * @param names the node names that are already in use
 * @param ticket obtains the cluster secret; null if the settings contain it
 */
record JoinToken(
        Map<String, String> settings,
        List<String> nodes,
        List<String> nameServers,
        List<String> exchanges,
        List<String> names,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Ticket ticket) {

    static final Text INVALID =
            Text.of(
                            "JOIN_TOKEN_INVALID",
                            "The join token is invalid or incomplete: copy all of it from Add node"
                                    + " in the cluster's console, or from 'waystation join-token"
                                    + " create'")
                    .at("invitation");

    /** Returns the {@code host:port} of each seed node. */
    List<String> endpoints() {
        return nodes.stream().map(node -> node.substring(node.indexOf('@') + 1)).toList();
    }

    /** Returns whether only the cluster's own machine can reach its seed nodes. */
    boolean isOnLoopback() {
        return endpoints().stream()
                .map(endpoint -> endpoint.replaceAll("^\\[|]?:[0-9]+$", ""))
                .allMatch(NodePlan::isLocal);
    }

    /**
     * Returns a copy with the current name servers, and with the names of removed nodes marked as
     * in use.
     */
    JoinToken updatedFrom(Topology topology) {
        return new JoinToken(
                settings,
                nodes,
                topology.nameServers(nameServers),
                topology.routeExchanges(exchanges),
                Stream.concat(names.stream(), topology.removedNodes().stream().map(NodeId::value))
                        .toList(),
                ticket);
    }

    /** Returns a copy with which a new machine takes over a node's name and zone. */
    JoinToken replacing(NodeInfo node, int generation) {
        Map<String, String> adopted = new TreeMap<>(settings);
        adopted.put(NodePlan.NAME, node.id().value());
        adopted.put(NodePlan.ZONE, node.zone());
        adopted.put("node.generation", Integer.toString(generation));
        return new JoinToken(
                adopted,
                nodes,
                without(nameServers, node.endpoints().nameServer()),
                without(exchanges, node.endpoints().routeExchange()),
                names,
                ticket);
    }

    /** Returns a copy that has a ticket in place of the cluster secret. */
    JoinToken with(Ticket issued) {
        Map<String, String> rest = new TreeMap<>(settings);
        rest.remove(NodePlan.SECRET);
        return new JoinToken(rest, nodes, nameServers, exchanges, names, issued);
    }

    Ticket requireTicket() {
        if (ticket == null) {
            throw Reason.INVALID
                    .because(
                            "JOIN_TOKEN_PERMANENT",
                            "This needs an expiring join token: create one in the console, or with"
                                    + " 'waystation join-token create'")
                    .at("invitation");
        }
        return ticket;
    }

    private static List<String> without(List<String> addresses, String lost) {
        return addresses.stream().filter(address -> !address.equals(lost)).toList();
    }

    /** Returns the name of the node that this token replaces, if it does. */
    Optional<String> replacedName() {
        return Optional.ofNullable(settings.get(NodePlan.NAME));
    }

    /** Returns the zone of the node that this token replaces, if it does. */
    Optional<String> replacedZone() {
        return Optional.ofNullable(settings.get(NodePlan.ZONE));
    }

    String text() {
        try {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(JsonMappers.STRICT.writeValueAsBytes(this));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Parses a token.
     *
     * @throws ManagementException INVALID if the text is not a complete token
     */
    static JoinToken of(String text) {
        try {
            // Mail and chat programs wrap long lines, and some add non-breaking spaces.
            JoinToken token =
                    JsonMappers.STRICT.readValue(
                            Base64.getUrlDecoder().decode(text.replaceAll("[\\s\\h]", "")),
                            JoinToken.class);
            if (token != null && token.isComplete()) {
                Object _ = new ValueType.Nodes().parse(String.join(",", token.nodes));
                return token;
            }
        } catch (IOException | IllegalArgumentException e) {
            // The cause is omitted because its message can quote the cluster secret.
            throw new ManagementException(Reason.INVALID, INVALID);
        }
        throw new ManagementException(Reason.INVALID, INVALID);
    }

    private boolean isComplete() {
        return settings != null
                && !settings.containsValue(null)
                && Stream.of(nodes, nameServers, exchanges, names)
                        .allMatch(list -> list != null && !list.contains(null))
                && !nodes.isEmpty();
    }
}
