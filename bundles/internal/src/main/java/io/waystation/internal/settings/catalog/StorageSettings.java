package io.waystation.internal.settings.catalog;

import static io.waystation.internal.settings.catalog.Sizes.GIB;
import static io.waystation.internal.settings.catalog.Sizes.KIB;
import static io.waystation.internal.settings.catalog.Sizes.MIB;
import static io.waystation.internal.settings.catalog.Sizes.TIB;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Choice;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/** The settings for the journal and the LMDB store. */
final class StorageSettings {

    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "store.flush",
                            new Choice(List.of("sync", "async")),
                            "sync",
                            "When a write counts as durable. sync: after fsync, so it survives a"
                                + " power failure. async: once the operating system has it, so it"
                                + " survives a process crash but not a power failure."),
                    Setting.node(
                            "store.flush.intervalMs",
                            new Whole(10, 60_000),
                            500,
                            "Maximum time between a write and its fsync when store.flush is"
                                    + " async."),
                    Setting.node(
                            "disk.stallTimeoutMs",
                            new Whole(2_000, 3_600_000),
                            10_000,
                            "Time without progress of the disk after which this node raises an"
                                    + " alarm and hands its masters and controller leadership to"
                                    + " healthy nodes."),
                    Setting.node(
                            "store.segment.bytes",
                            new Whole(MIB, 16 * GIB),
                            512 * MIB,
                            "Size of a log segment. On a small disk, it is reduced to 1/32 of the"
                                    + " disk."),
                    Setting.node(
                            "store.tail.bytes",
                            new Whole(4 * MIB, 4 * GIB),
                            64 * MIB,
                            "Memory for the newest messages, from which consumers without lag are"
                                    + " served."),
                    Setting.node(
                            "store.lmdb.bytes",
                            new Whole(64 * KIB, 256 * MIB),
                            8 * MIB,
                            "Maximum amount of data copied from the journal to LMDB in one"
                                    + " transaction."),
                    Setting.node(
                            "store.lmdb.intervalMs",
                            new Whole(10, 600_000),
                            1000,
                            "Maximum time before a message is copied from the journal to LMDB."),
                    Setting.node(
                            "store.state.bytesMax",
                            new Whole(16 * MIB, 16 * TIB),
                            64 * GIB,
                            "Maximum size of a group's state (offsets, topics, indexes). It"
                                    + " reserves address space, not memory or disk space."),
                    Setting.node(
                            "store.journal.fileBytes",
                            new Whole(16 * KIB, GIB),
                            64 * MIB,
                            "Size of a journal file, a multiple of 4096."),
                    Setting.node(
                            "store.journal.firstFileBytes",
                            new Whole(16 * KIB, GIB),
                            8 * MIB,
                            "Size of the first file of a new journal, a multiple of 4096. A small"
                                    + " file shortens the first start."),
                    Setting.node(
                            "store.journal.bytesMax",
                            new Whole(32 * KIB, 16 * TIB),
                            256 * MIB,
                            "Maximum size of the journal, at least twice store.journal.fileBytes."
                                    + " If the journal fills up because LMDB lags behind, producers"
                                    + " wait."),
                    Setting.node(
                            "store.journal.recycledFiles",
                            new Whole(1, 1024),
                            4,
                            "Number of journal files kept for reuse."),
                    Setting.node(
                            "store.journal.diskReserveBytes",
                            new Whole(0, 16 * TIB),
                            64 * MIB,
                            "Disk space that must remain free when a journal file is created."));

    private StorageSettings() {}
}
