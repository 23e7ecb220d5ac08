package io.waystation.broker.remoting;

import io.waystation.broker.group.GroupSetup;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

/**
 * When a message asks to be delivered: by a delay level, which goes first, after a time, or at a
 * time. Consumers see these properties, so a forwarded message can carry a time that has passed.
 */
public final class DeliveryTime {
    /** At once. */
    public static final long NOW = 0;

    private DeliveryTime() {}

    /**
     * @param nowMs wall time
     * @return ms since 1970, or {@link #NOW}
     * @throws WireException (13) when it is not a time, or too far ahead
     */
    public static long of(PropertyScan scan, long nowMs, GroupSetup.Pending rules) {
        long level = number(PropertyName.DELAY, scan.delay(), 1);
        if (level > 0) {
            return nowMs + rules.levelMs((int) Math.min(level, Integer.MAX_VALUE));
        }
        long atMs = timer(scan, nowMs);
        if (atMs - nowMs > rules.delayMsMax()) {
            throw illegal(
                    "the delivery time must be at most "
                            + rules.delayMsMax() / 86_400_000
                            + " days from now");
        }
        return atMs > nowMs ? atMs : NOW;
    }

    private static long timer(PropertyScan scan, long nowMs) {
        String seconds = scan.delaySeconds();
        if (seconds != null) {
            return nowMs + number(PropertyName.TIMER_DELAY_SEC, seconds, 1000);
        }
        String delayMs = scan.delayMs();
        if (delayMs != null) {
            return nowMs + number(PropertyName.TIMER_DELAY_MS, delayMs, 1);
        }
        return scan.deliverAt() != null
                ? number(PropertyName.TIMER_DELIVER_MS, scan.deliverAt(), 1)
                : number(PropertyScan.START_DELIVER_TIME, scan.startDeliverTime(), 1);
    }

    /** The number in a property, in a unit; at most half of what fits, so that it can be added. */
    private static long number(String property, @Nullable String text, long unit) {
        if (text == null) {
            return 0;
        }
        try {
            long value = Long.parseLong(text.trim());
            long max = Long.MAX_VALUE / 2 / unit;
            return Math.clamp(value, -max, max) * unit;
        } catch (NumberFormatException e) {
            throw illegal(property + " is not a number");
        }
    }

    private static WireException illegal(String what) {
        return new WireException(ResponseCode.MESSAGE_ILLEGAL, what);
    }
}
