package io.waystation.broker.remoting;

import io.waystation.broker.group.config.GroupSetup;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * Computes a message's delivery time from its properties. In order of precedence, these are a delay
 * level, a relative delay and an absolute time. The properties remain on the delivered message, so
 * a message that a consumer sends again can carry a time in the past, or a relative delay that is
 * marked as applied.
 */
public final class DeliveryTime {
    /** The delivery time that means immediate delivery. */
    public static final long NOW = 0;

    private DeliveryTime() {}

    /**
     * Returns the time at which a message is to be delivered.
     *
     * @param nowMs the current wall-clock time
     * @return milliseconds since the epoch, or {@link #NOW}
     * @throws WireException with {@code MESSAGE_ILLEGAL} if the time is malformed or too far in the
     *     future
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

    /** Marks a relative delay as applied, with the property that RocketMQ uses. */
    public static ByteBuffer markApplied(ByteBuffer properties, long deliverAtMs) {
        return new PropertiesWriter()
                .load(properties)
                .put(PropertyName.TIMER_OUT_MS, Long.toString(deliverAtMs))
                .view();
    }

    private static long timer(PropertyScan scan, long nowMs) {
        if (scan.hasNewRelativeDelay()) {
            return scan.delaySeconds() != null
                    ? nowMs + number(PropertyName.TIMER_DELAY_SEC, scan.delaySeconds(), 1000)
                    : nowMs + number(PropertyName.TIMER_DELAY_MS, scan.delayMs(), 1);
        }
        return scan.deliverAt() != null
                ? number(PropertyName.TIMER_DELIVER_MS, scan.deliverAt(), 1)
                : number(PropertyScan.START_DELIVER_TIME, scan.startDeliverTime(), 1);
    }

    /**
     * Parses a numeric property and multiplies it by a unit. The result is clamped to half the
     * range of a long, so that adding the current time cannot overflow.
     */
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

    private static WireException illegal(String message) {
        return new WireException(ResponseCode.MESSAGE_ILLEGAL, message);
    }
}
