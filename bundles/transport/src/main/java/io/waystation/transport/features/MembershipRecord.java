package io.waystation.transport.features;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A node's membership of a cluster, as stored outside its data directory. The text is in properties
 * format, and its last line is the CRC-32C of all that precedes it.
 *
 * @param node the node that wrote it
 * @param state a copy of {@code data/cluster.properties}
 * @param peers the other nodes, each as {@code id@host:port}
 */
record MembershipRecord(NodeId node, FeatureState state, List<String> peers) {
    private static final String CHECKSUM = "checksum=";

    MembershipRecord {
        peers = List.copyOf(peers);
    }

    String encode() {
        String content =
                "# Written by Waystation. Do not edit.\nnode="
                        + node
                        + "\n"
                        + state.encode()
                        + "peers="
                        + String.join(",", peers)
                        + "\n";
        return content + checksumLine(content);
    }

    /**
     * Parses a record.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is damaged
     */
    static MembershipRecord decode(String text) {
        String content = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        Check.input(text.equals(content + checksumLine(content)), "the checksum does not match");
        Fields fields = new Fields(content);
        return new MembershipRecord(
                fields.get("node", NodeId::new),
                FeatureState.decode(fields),
                fields.get(
                        "peers",
                        peers -> Stream.of(peers.split(",")).filter(p -> !p.isEmpty()).toList()));
    }

    private static String checksumLine(String content) {
        CRC32C checksum = new CRC32C();
        checksum.update(content.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + "%08x\n".formatted(checksum.getValue());
    }
}
