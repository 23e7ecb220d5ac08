package io.waystation.transport.features;

import io.waystation.spi.NodeId;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The only message of the feature negotiation protocol, which carries the sender's stored state.
 *
 * @param nodes all nodes known to the sender, including itself
 */
record Announcement(FeatureState state, Set<NodeId> nodes) {

    Announcement {
        nodes = Set.copyOf(nodes);
    }

    ByteBuffer encode() {
        String ids = nodes.stream().map(NodeId::value).sorted().collect(Collectors.joining(","));
        return StandardCharsets.UTF_8.encode(state.encode() + "nodes=" + ids + "\n");
    }

    static Announcement decode(ByteBuffer message) {
        Fields fields = new Fields(StandardCharsets.UTF_8.decode(message).toString());
        return new Announcement(
                FeatureState.decode(fields),
                fields.get(
                        "nodes",
                        ids ->
                                Stream.of(ids.split(","))
                                        .map(NodeId::new)
                                        .collect(Collectors.toSet())));
    }
}
