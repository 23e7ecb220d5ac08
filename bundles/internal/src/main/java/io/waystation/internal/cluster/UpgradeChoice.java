package io.waystation.internal.cluster;

import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;

/**
 * A setting whose new default would cut off applications or end an automatic failover. While it is
 * not set, an upgraded cluster keeps its behaviour, and the finalization asks for its value.
 * Immutable.
 *
 * @param key the setting in which the answer is stored
 * @param values the possible answers
 * @param question what changes, and what each answer means
 */
public record UpgradeChoice(String key, List<String> values, Text question) {
    /** The choice of a cluster that has access control off and a node on a network. */
    public static final UpgradeChoice ACCESS_CONTROL =
            new UpgradeChoice(
                    "access-control",
                    List.of("on", "off"),
                    Text.of(
                            "CHOICE_ACCESS_CONTROL",
                            "Without access control, anyone who reaches this cluster over the"
                                + " network can send, receive and administer. With on, every client"
                                + " needs the keys of a client user, so distribute them first. With"
                                + " off, access stays anonymous."));

    public UpgradeChoice {
        values = List.copyOf(values);
    }

    /**
     * Returns the choice for a {@code sync} group with several replicas and {@code minInSync=1}.
     */
    public static UpgradeChoice ofMinInSync(String group) {
        Text question =
                Text.of(
                        "CHOICE_MIN_IN_SYNC",
                        "Broker group {0} acknowledges messages that only its master has. With 2,"
                                + " it stores every message twice, and refuses sends while only one"
                                + " replica is in sync. With 1, it stays as it is.",
                        group);
        return new UpgradeChoice("group." + group + ".minInSync", List.of("2", "1"), question);
    }

    /** Returns the choice for a cluster whose gRPC clients may have had namespaces. */
    public static UpgradeChoice ofGrpcNamespaces() {
        Text question =
                Text.of(
                        "CHOICE_GRPC_NAMESPACES",
                        "So far, gRPC clients share their topics and groups across namespaces. With"
                                + " separate, a client in the namespace dev moves from orders to"
                                + " dev%orders. With shared, it stays. Choose separate if no gRPC"
                                + " client sets a namespace.");
        return new UpgradeChoice("GRPC_NAMESPACES", List.of("separate", "shared"), question);
    }

    /** Returns whether the answers, by key, have one of the {@link #values} for this choice. */
    public boolean isAnsweredIn(Map<String, String> answers) {
        return values.contains(answers.getOrDefault(key, ""));
    }

    /** Returns the question, and how to answer it. */
    public Text request() {
        return Text.of(
                "CHOICE_REQUIRED",
                "The finalization needs a choice: --choose {0}={1}. {2}",
                key,
                String.join("|", values),
                question);
    }
}
