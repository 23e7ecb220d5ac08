package io.waystation.launcher.config;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Validates that the disaster-recovery settings are consistent with each other. */
final class DrRules {
    private static final String SITE = "dr.site";
    private static final String NODES = "dr.nodes";
    private static final String PRIMARY = "dr.primary";
    private static final String WITNESS = "dr.witness";
    private static final String KEYSTORE = "dr.tls.keystore";
    private static final String PASSWORD_FILE = "dr.tls.passwordFile";
    private static final String WITNESS_SITE = "witness";

    private DrRules() {}

    static void check(Settings settings, List<String> problems) {
        BiConsumer<String, String> report =
                (key, problem) -> problems.add(settings.source(key) + ": " + problem);
        String[] nodes = (String[]) settings.value(NODES);
        boolean isWitness = settings.text(SITE).equals(WITNESS_SITE);
        if (((String[]) settings.value(WITNESS)).length > Math.min(1, nodes.length)) {
            report.accept(WITNESS, "dr.witness takes one address, and requires dr.nodes");
        }
        if (nodes.length == 0 && !isWitness) {
            return;
        }
        if (settings.text(KEYSTORE).isEmpty() || settings.text(PASSWORD_FILE).isEmpty()) {
            report.accept(
                    isWitness ? SITE : NODES,
                    "the DR link requires dr.tls.keystore and dr.tls.passwordFile");
        }
        if (nodes.length > 0) {
            checkNodes(settings, nodes, problem -> report.accept(NODES, problem));
        }
    }

    private static void checkNodes(Settings settings, String[] nodes, Consumer<String> report) {
        List<String> sites =
                Stream.of(nodes)
                        .map(node -> node.substring(0, node.indexOf('@')))
                        .distinct()
                        .toList();
        if (sites.size() != 2 || sites.contains(WITNESS_SITE)) {
            report.accept(
                    "dr.nodes must name exactly two sites, without the witness; it names " + sites);
        }
        // A node that is listed twice would vote twice.
        if (Stream.of(nodes).map(node -> node.substring(node.indexOf('@'))).distinct().count()
                < nodes.length) {
            report.accept("dr.nodes lists an address twice");
        }
        for (String key : List.of(SITE, PRIMARY)) {
            if (!sites.contains(settings.text(key))) {
                report.accept(key + " must be one of the sites in dr.nodes: " + sites);
            }
        }
    }
}
