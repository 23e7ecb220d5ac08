package io.waystation.internal.settings.catalog;

import static io.waystation.internal.settings.catalog.Sizes.MIB;
import static io.waystation.internal.settings.catalog.Sizes.TIB;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.settings.ValueType.Choice;
import io.waystation.spi.settings.ValueType.Endpoints;
import io.waystation.spi.settings.ValueType.FilePath;
import io.waystation.spi.settings.ValueType.Nodes;
import io.waystation.spi.settings.ValueType.OptionalName;
import io.waystation.spi.settings.ValueType.Port;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/** The settings for the disaster-recovery link between two sites. */
final class DrSettings {

    private static final List<String> MODES = List.of("async", "sync");
    private static final List<String> MIRROR_LOSS = List.of("refuse", "continue");

    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "dr.site",
                            new OptionalName(),
                            "",
                            "Name of this node's site for disaster recovery, or 'witness' on the"
                                + " witness. It is stored in the log of each linked group and must"
                                + " never change. The dr.* settings except dr.port belong to the"
                                + " site and change at run time with 'waystation dr set'; a value"
                                + " in the settings file applies only when it is changed."),
                    Setting.node(
                            "dr.nodes",
                            new Nodes(),
                            "",
                            "All nodes of both sites, each as site@host:port with its dr.port. If"
                                    + " empty, there is no link."),
                    Setting.node(
                            "dr.groups",
                            new ValueType.Names(),
                            "",
                            "The broker groups that are mirrored; the same on all nodes of both"
                                    + " sites. If empty, all are. Each site writes its other groups"
                                    + " independently."),
                    Setting.node(
                            "dr.primary",
                            new OptionalName(),
                            "",
                            "The site that is the primary when a group is first linked; the same on"
                                + " all nodes. Leave it unchanged after a switchover or failover."),
                    Setting.node(
                            "dr.witness",
                            new Endpoints(),
                            "",
                            "Address of the witness's dr.port; the same on all nodes of both sites."
                                + " It enables the automatic failover of sync groups; see"
                                + " dr.failoverLoss for async groups. A primary stops writing when"
                                + " it reaches neither the witness nor the other site. If empty,"
                                + " failover is manual."),
                    Setting.node(
                            "dr.failoverLoss",
                            new Choice(List.of("refuse", "accept", "")),
                            "",
                            "Whether the mirror of an async group takes over automatically if there"
                                + " is a witness. refuse: it waits for the primary or an operator."
                                + " accept: it takes over, and acknowledged messages that it lacks"
                                + " are quarantined. Empty means refuse, but an upgraded cluster"
                                + " accepts the loss until its finalization asks for a value."),
                    Setting.node(
                            "dr.mode",
                            new Choice(MODES),
                            "async",
                            "When the primary acknowledges and delivers a message. async: once its"
                                + " own site has committed it. sync: once the mirror has committed"
                                + " it too."),
                    Setting.node(
                            "dr.groupModes",
                            new ValueType.GroupChoices(MODES),
                            "",
                            "Overrides dr.mode for the listed groups."),
                    Setting.node(
                            "dr.mirrorLoss",
                            new Choice(MIRROR_LOSS),
                            "continue",
                            "Behaviour of a sync group whose mirror is lost. refuse: writes fail"
                                    + " with a retryable error. continue: the group runs"
                                    + " asynchronously, with an alarm, until the mirror has caught"
                                    + " up."),
                    Setting.node(
                            "dr.groupMirrorLoss",
                            new ValueType.GroupChoices(MIRROR_LOSS),
                            "",
                            "Overrides dr.mirrorLoss for the listed groups."),
                    Setting.node(
                            "dr.mirrorTimeoutMs",
                            new Whole(1_000, 600_000),
                            1_500,
                            "How long a sync group waits for its mirror before the mirror counts as"
                                    + " lost."),
                    Setting.node(
                            "dr.leaseMs",
                            new Whole(1_000, 10_000),
                            3_500,
                            "Duration of the lease under which the primary writes if there is a"
                                    + " witness. An automatic failover takes a little longer."),
                    Setting.node(
                            "dr.port",
                            new Port(),
                            10900,
                            "Port of the link between sites. It is opened only at a paired site,"
                                    + " and on the witness."),
                    Setting.node(
                            "dr.tls.keystore",
                            new FilePath(),
                            "",
                            "Key store (PKCS #12 or JKS) with the link's key and all certificates"
                                    + " that it trusts, relative to the node's home."),
                    Setting.node(
                            "dr.tls.passwordFile",
                            new FilePath(),
                            "",
                            "File whose first line is the password of dr.tls.keystore, relative to"
                                    + " the node's home."),
                    Setting.node(
                            "dr.lag.bytesMax",
                            new Whole(64 * MIB, TIB),
                            256 * MIB,
                            "Recovery-point limit of each group; the same on all nodes. An"
                                + " automatic failover never loses more of the log than this. Keep"
                                + " it below broker.quarantine.bytesMax."),
                    Setting.node(
                            "dr.lag.action",
                            new Choice(List.of("alarm", "throttle", "refuse")),
                            "alarm",
                            "Behaviour of the primary when its mirror falls behind. alarm: writes"
                                + " continue, and above half of dr.lag.bytesMax only an operator"
                                + " can fail over. refuse: writes beyond the limit fail with a"
                                + " retryable error. throttle: as refuse, but above half of the"
                                + " limit writes are first delayed by up to a second."),
                    Setting.node(
                            "dr.bandwidth.bytesPerSecond",
                            new Whole(0, TIB),
                            0,
                            "Maximum average rate of compressed data that this node fetches from"
                                    + " the other site. 0 disables the limit."),
                    Setting.node(
                            "dr.startupWaitMs",
                            new ValueType.OptionalWhole(new Whole(0, 86_400_000)),
                            "",
                            "How long a restarted primary rejects clients while it cannot verify"
                                + " that the other site has not taken over. What it acknowledges"
                                + " afterwards may be quarantined. If empty, it waits for the other"
                                + " site, the witness or an operator."));

    private DrSettings() {}
}
