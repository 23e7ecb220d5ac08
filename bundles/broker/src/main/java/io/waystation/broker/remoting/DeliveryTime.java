package io.waystation.broker.remoting;

import io.waystation.broker.group.GroupSetup;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * When a message asks to be delivered: by a delay level, which goes first, after a time, or at a
 * time. Once it waits the properties that say so have done their work.
 */
public final class DeliveryTime {
    /** At once. */
    public static final long NOW = 0;

    private DeliveryTime() {}

    /**
     * @param nowMs wall time
     * @return ms since 1970, or {@link #NOW}; may be past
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
                    "a message can be delivered "
                            + rules.delayMsMax() / 86_400_000
                            + " days from now at the latest");
        }
        return atMs;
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
                : startDeliverTime(scan, nowMs);
    }

    /** Consumers see this property, so a forwarded message can carry a time that has passed. */
    private static long startDeliverTime(PropertyScan scan, long nowMs) {
        long atMs = number(PropertyScan.START_DELIVER_TIME, scan.startDeliverTime(), 1);
        return atMs > nowMs ? atMs : NOW;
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

    /** The properties without those that have done their work. */
    public static ByteBuffer without(ByteBuffer properties) {
        return new PropertiesWriter()
                .load(properties)
                .remove(PropertyName.DELAY)
                .remove(PropertyName.TIMER_DELAY_SEC)
                .remove(PropertyName.TIMER_DELAY_MS)
                .remove(PropertyName.TIMER_DELIVER_MS)
                .view();
    }

    private static WireException illegal(String what) {
        return new WireException(ResponseCode.MESSAGE_ILLEGAL, what);
    }
}
