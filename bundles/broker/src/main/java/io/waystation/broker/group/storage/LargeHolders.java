package io.waystation.broker.group.storage;

import io.waystation.internal.status.Holding;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topics and JMS destinations that hold at least 1 % of the disk with messages that it may not
 * delete. As the free space shrinks, they are refused in the order of their size, so that the
 * others keep room to work. Immutable.
 */
final class LargeHolders {
    static final LargeHolders NONE = new LargeHolders(List.of(), 0);

    private static final int DISK_SHARE_DIVISOR = 100;

    /** The largest holder must leave this fraction of all held bytes free, beyond the reserve. */
    private static final int MARGIN_DIVISOR = 16;

    static final int NAMED_MAX = 5;

    /** Ordered by descending held bytes. */
    private final List<Holding> holders;

    private final long marginBytes;

    LargeHolders(List<Holding> holdings, long diskBytes) {
        holders =
                holdings.stream()
                        .filter(each -> isLarge(each.heldBytes(), diskBytes))
                        .sorted(Comparator.comparingLong(Holding::heldBytes).reversed())
                        .toList();
        // JMS destinations can share their messages, so the sum can exceed the disk.
        marginBytes =
                marginBytes(
                        Math.min(diskBytes, holdings.stream().mapToLong(Holding::heldBytes).sum()));
    }

    static boolean isLarge(long heldBytes, long diskBytes) {
        return heldBytes > diskBytes / DISK_SHARE_DIVISOR;
    }

    /** Returns the free space at which the largest holder is refused, given all held bytes. */
    static long marginBytes(long heldBytes) {
        return heldBytes / MARGIN_DIVISOR;
    }

    /** Returns why a holder is refused with this much free space, or null if it is not. */
    @Nullable String refusal(String kind, String name, long freeBytes) {
        for (int i = 0; i < holders.size() && isRefused(holders.get(i), freeBytes); i++) {
            Holding holder = holders.get(i);
            if (holder.name().equals(name) && holder.kind().equals(kind)) {
                return "the disk is almost full, and "
                        + describe(holder)
                        + ": its sends are rejected until space is freed";
            }
        }
        return null;
    }

    /** Returns the free space below which the largest holder is refused. */
    long marginBytes() {
        return holders.isEmpty() ? 0 : marginBytes;
    }

    /** Returns the holders that are refused with this much free space. */
    Stream<Holding> refused(long freeBytes) {
        return holders.stream().takeWhile(holder -> isRefused(holder, freeBytes));
    }

    private boolean isRefused(Holding holder, long freeBytes) {
        return freeBytes
                < (double) marginBytes * holder.heldBytes() / holders.getFirst().heldBytes();
    }

    /** Describes the largest few; empty if there is none. */
    String describe() {
        return holders.stream()
                .limit(NAMED_MAX)
                .map(holder -> describe(holder) + " (" + holder.heldBy() + ")")
                .collect(Collectors.joining("; "));
    }

    static String describe(Holding holder) {
        String messages =
                switch (holder.heldBy()) {
                    case TopicMeter.POLICY -> "messages that its policy keeps";
                    case TopicMeter.RETRIES -> "messages, mostly retries and dead letters";
                    case TopicMeter.PENDING -> "messages, mostly scheduled or half";
                    default -> "unconsumed messages";
                };
        return "%s %s holds %d MiB of %s"
                .formatted(
                        holder.kind(),
                        holder.name(),
                        Math.ceilDiv(holder.heldBytes(), 1 << 20),
                        messages);
    }

    /** Returns the sentence that says how to free the space of the largest holder. */
    String remedy() {
        return remedy(holders.getFirst());
    }

    static String remedy(Holding holder) {
        return switch (holder.heldBy()) {
            case TopicMeter.POLICY -> "Shorten the policy's age, purge the topic, or add space.";
            case TopicMeter.RETRIES -> "Redeliver or discard the dead letters, or add space.";
            case TopicMeter.PENDING ->
                    "Run 'waystation retention discard-scheduled %s', or add space."
                            .formatted(holder.name());
            default -> "Consume or purge them, or add space.";
        };
    }
}
