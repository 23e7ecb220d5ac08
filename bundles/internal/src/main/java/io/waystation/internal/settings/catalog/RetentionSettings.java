package io.waystation.internal.settings.catalog;

import static io.waystation.internal.settings.catalog.Sizes.GIB;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.OptionalWhole;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/** The settings that control message retention. */
final class RetentionSettings {

    private static final Whole HOURS_RANGE = new Whole(0, 500_000);

    private static final Setting HOURS =
            Setting.node(
                    "broker.retention.hours",
                    new OptionalWhole(HOURS_RANGE),
                    "",
                    "Age at which messages are deleted, consumed or not. 0 disables the limit. If"
                            + " it is not set, unread messages stay, and consumed ones are deleted"
                            + " after 72 hours.");

    private static final Setting BYTES =
            Setting.node(
                    "broker.retention.bytes",
                    new Whole(0, Long.MAX_VALUE),
                    0,
                    "Size of a group's log above which its oldest messages are deleted. 0 disables"
                            + " the limit.");

    static final List<Setting> ALL =
            List.of(
                    HOURS,
                    Setting.group(
                            "retentionHours",
                            HOURS_RANGE,
                            "Age at which messages are deleted, consumed or not. 0 disables the"
                                    + " limit. Overrides broker.retention.hours."),
                    BYTES,
                    BYTES.perGroup("retentionBytes", new Whole(0, 1_000_000_000_000_000L)),
                    Setting.node(
                            "broker.retention.diskPercent",
                            new Whole(0, 100),
                            0,
                            "Disk usage above which the oldest messages are deleted, consumed or"
                                    + " not. With 0, only consumed messages are deleted, above 85%."
                                    + " With 100, disk usage never deletes messages."),
                    Setting.node(
                            "broker.retention.pendingBytes",
                            new Whole(0, Long.MAX_VALUE),
                            4 * GIB,
                            "Has no effect, because scheduled and half messages stay in place."));

    private RetentionSettings() {}
}
