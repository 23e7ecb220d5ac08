package io.waystation.internal.settings.catalog;

import static io.waystation.internal.settings.catalog.Sizes.MIB;
import static io.waystation.internal.settings.catalog.Sizes.TIB;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.FilePath;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/** The settings for scheduled backups and for scrubbing, the periodic verification of checksums. */
final class DataProtectionSettings {
    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "backup.directory",
                            new FilePath(),
                            "",
                            "Directory for scheduled backups of this node's broker groups, absolute"
                                    + " or relative to the node's home. It should be on another"
                                    + " machine's storage. If empty, no backups are scheduled."),
                    Setting.node(
                            "backup.intervalMinutes",
                            new Whole(1, 525_600),
                            1_440,
                            "Time between the starts of two scheduled backups."),
                    Setting.node(
                            "backup.keep",
                            new Whole(1, 10_000),
                            7,
                            "Number of scheduled backups to keep. Older ones are deleted after a"
                                    + " new one has been verified."),
                    Setting.node(
                            "backup.dutyPercent",
                            new Whole(1, 100),
                            10,
                            "Share of the time during which a backup copies while its group is"
                                + " written. A higher value shortens backups and slows producers;"
                                + " 100 disables the throttle."),
                    Setting.node(
                            "backup.passphraseFile",
                            new FilePath(),
                            "",
                            "File whose first line encrypts the users and settings in node backups,"
                                + " relative to the node's home. If empty, the passphrase of the"
                                + " cluster's backup schedule does, or else the recovery"
                                + " passphrase. Messages are never encrypted."),
                    Setting.node(
                            "scrub.intervalHours",
                            new Whole(0, 8_760),
                            168,
                            "Time between two checksum passes over each replica on this node. 0"
                                    + " disables the scrub."),
                    Setting.node(
                            "scrub.bytesPerSecond",
                            new Whole(MIB, TIB),
                            8 * MIB,
                            "Maximum rate at which the scrub reads on this node."));

    private DataProtectionSettings() {}
}
