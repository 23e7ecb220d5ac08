package io.waystation.launcher.config;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The settings of disaster recovery, and the rules between them. */
final class DrSettings {
    private static final String SITE = "dr.site";
    private static final String NODES = "dr.nodes";
    private static final String PRIMARY = "dr.primary";
    private static final String WITNESS = "dr.witness";
    private static final String KEYSTORE = "dr.tls.keystore";
    private static final String PASSWORD_FILE = "dr.tls.passwordFile";
    private static final String WITNESS_SITE = "witness";

    static final List<Setting> ALL =
            List.of(
                    setting(
                            SITE,
                            new ValueType.OptionalName(),
                            "",
                            "Name of this node's site for disaster recovery, or 'witness' on the"
                                + " witness. It is stored in the log of each linked group and must"
                                + " never change."),
                    setting(
                            NODES,
                            new ValueType.Nodes(),
                            "",
                            "All nodes of both sites, each as site@host:port with its dr.port."
                                    + " Empty: no link."),
                    setting(
                            PRIMARY,
                            new ValueType.OptionalName(),
                            "",
                            "The site that is the primary when a group is first linked; the same on"
                                + " all nodes. Leave it unchanged after a switchover or failover."),
                    setting(
                            WITNESS,
                            new ValueType.Endpoints(),
                            "",
                            "Address of the witness's dr.port; the same on all nodes of both sites."
                                + " It enables automatic failover, and a primary stops writing when"
                                + " it reaches neither the witness nor the other site. Empty:"
                                + " failover is manual."),
                    setting(
                            "dr.port",
                            new ValueType.Port(),
                            "10900",
                            "Port of the link between sites. It is opened only with dr.nodes, or on"
                                    + " the witness."),
                    setting(
                            KEYSTORE,
                            new ValueType.FilePath(),
                            "",
                            "Key store (PKCS #12 or JKS) with the link's key and all certificates"
                                    + " that it trusts, relative to the node's home."),
                    setting(
                            PASSWORD_FILE,
                            new ValueType.FilePath(),
                            "",
                            "File whose first line is the password of dr.tls.keystore, relative to"
                                    + " the node's home."),
                    setting(
                            "dr.lag.bytesMax",
                            new ValueType.Whole(64L << 20, 1L << 40),
                            Long.toString(256L << 20),
                            "Recovery-point limit of each group; the same on all nodes. An"
                                + " automatic failover never loses more of the log than this. Keep"
                                + " it below broker.quarantine.bytesMax."),
                    setting(
                            "dr.lag.action",
                            new ValueType.Choice(List.of("alarm", "refuse")),
                            "alarm",
                            "What the primary does when its mirror falls behind. alarm: it"
                                + " continues, and from half of dr.lag.bytesMax on only an operator"
                                + " can fail over. refuse: writes beyond the limit get a retryable"
                                + " error."),
                    setting(
                            "dr.bandwidth.bytesPerSecond",
                            new ValueType.Whole(0, 1L << 40),
                            "0",
                            "Average rate of compressed data that this node fetches from the other"
                                    + " site. 0: no limit."),
                    setting(
                            "dr.startupWaitMs",
                            new ValueType.Whole(0, 86_400_000),
                            "30000",
                            "How long a restarted primary refuses clients while it cannot ask the"
                                    + " other site whether that has taken over."));

    private DrSettings() {}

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

    private static Setting setting(String key, ValueType type, String defaultText, String help) {
        return new Setting(key, type, defaultText, ComponentPid.NODE, help);
    }
}
