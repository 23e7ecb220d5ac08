package io.waystation.management.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.NodeId;
import io.waystation.spi.topology.Topology;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a node has to know to join a cluster, as a text that people carry over. Whoever has it can
 * join.
 *
 * @param settings that it takes over as they are
 * @param nodes that it calls first, {@code id@host:port}: those that vote in the controller
 * @param nameServers {@code host:port}
 * @param exchanges where name servers exchange routes, {@code host:port}
 * @param names that are taken
 */
record Invitation(
        Map<String, String> settings,
        List<String> nodes,
        List<String> nameServers,
        List<String> exchanges,
        List<String> names) {

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns this with the current name servers, and with retired node names marked as taken. */
    Invitation updatedFrom(Topology topology) {
        return new Invitation(
                settings,
                nodes,
                topology.nameServers(nameServers),
                topology.routeExchanges(exchanges),
                Stream.concat(names.stream(), topology.removedNodes().stream().map(NodeId::value))
                        .toList());
    }

    String text() {
        try {
            return Base64.getUrlEncoder()
                    .withoutPadding()
                    .encodeToString(JSON.writeValueAsBytes(this));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * @throws ManagementException INVALID when it is none, or not all of one
     */
    static Invitation of(String text) {
        try {
            return JSON.readValue(
                    Base64.getUrlDecoder().decode(text.replaceAll("\\s", "")), Invitation.class);
        } catch (IOException | IllegalArgumentException e) {
            throw new ManagementException(
                    Reason.INVALID, "The invitation is invalid or incomplete", e);
        }
    }
}
