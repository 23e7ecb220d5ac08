package io.waystation.jms.destination;

import org.jspecify.annotations.Nullable;

import java.io.UnsupportedEncodingException;
import java.net.URLDecoder;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import javax.jms.Message;

/**
 * The options that follow the {@code ?} in a destination name of ActiveMQ, Artemis or IBM MQ. Each
 * is either honoured or refused. Immutable.
 */
public final class DestinationOptions {
    static final DestinationOptions NONE = new DestinationOptions();

    private static final int PREFETCH_MAX = 10_000;
    private static final int APPLICATION_DEFINED = -2;
    private static final int QUEUE_DEFINED = -1;

    /**
     * The options that need no action, with a regular expression of the values for which that
     * holds.
     */
    private static final Map<String, String> NEUTRAL = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

    static {
        neutral("true|false", "consumer.dispatchAsync");
        neutral(
                "0",
                "consumer.priority",
                "consumer.maximumPendingMessageLimit",
                "consumer-priority",
                "consumers-before-dispatch");
        neutral(
                "false",
                "consumer.retroactive",
                "last-value",
                "non-destructive",
                "purge-on-no-consumers",
                "group-rebalance",
                "auto-delete",
                "mdReadEnabled",
                "mdWriteEnabled");
        neutral("-1", "max-consumers", "delay-before-dispatch", "group-buckets", "ring-size");
        neutral("true", "durable");
        neutral("0|1", "targetClient", "failIfQuiesce");
        neutral("-1|0|1", "putAsyncAllowed");
        neutral("1208", "CCSID");
        neutral("273", "encoding");
    }

    private int prefetch;
    private boolean isExclusive;
    private boolean isNoLocal;
    private @Nullable String selector;
    private int priority = APPLICATION_DEFINED;
    private int deliveryMode = APPLICATION_DEFINED;
    private long timeToLiveMs = APPLICATION_DEFINED;

    private DestinationOptions() {}

    private static void neutral(String values, String... names) {
        for (String name : names) {
            NEUTRAL.put(name, values);
        }
    }

    /**
     * Parses options of the form {@code name=value&name=value}, or throws IllegalArgumentException.
     */
    static DestinationOptions parse(String query) {
        DestinationOptions options = new DestinationOptions();
        Set<String> seen = new HashSet<>();
        for (String option : query.split("&", -1)) {
            String[] parts = option.split("=", 2);
            String name = parts[0].trim();
            if (parts.length == 2 && seen.add(name.toLowerCase(Locale.ROOT))) {
                options.set(name, unescape(name, parts[1]).trim());
            } else if (!option.isEmpty()) {
                throw new IllegalArgumentException(
                        "option " + name + " must be given once, as name=value");
            }
        }
        return options;
    }

    private void set(String name, String value) {
        switch (name.toLowerCase(Locale.ROOT)) {
            case "consumer.prefetchsize":
                prefetch =
                        (int)
                                Math.max(
                                        1,
                                        Math.min(
                                                PREFETCH_MAX,
                                                number(name, value, 0, Integer.MAX_VALUE)));
                break;
            case "readaheadallowed":
                prefetch = number(name, value, -1, 1) == 0 ? 1 : prefetch;
                break;
            case "consumer.exclusive":
            case "exclusive":
                isExclusive = flag(name, value);
                break;
            case "consumer.nolocal":
                isNoLocal = flag(name, value);
                break;
            case "consumer.selector":
                selector = value.isEmpty() ? null : value;
                break;
            case "priority":
                priority = (int) number(name, value, APPLICATION_DEFINED, 9);
                break;
            case "persistence":
                require(name, value, "-2|-1|1|2");
                deliveryMode = Integer.parseInt(value);
                break;
            case "expiry":
                timeToLiveMs =
                        value.equals("-2")
                                ? APPLICATION_DEFINED
                                : number(name, value, 0, Long.MAX_VALUE);
                break;
            default:
                require(name, value, NEUTRAL.get(name));
        }
    }

    private static void require(String name, String value, @Nullable String supported) {
        if (supported == null) {
            throw new IllegalArgumentException("option " + name + " is not supported; remove it");
        }
        if (!value.toLowerCase(Locale.ROOT).matches(supported)) {
            throw new IllegalArgumentException(
                    "option "
                            + name
                            + " is supported only with the value "
                            + supported.replace("|", " or "));
        }
    }

    private static boolean flag(String name, String value) {
        require(name, value, "true|false");
        return Boolean.parseBoolean(value);
    }

    private static long number(String name, String value, long min, long max) {
        long number = value.matches("-?\\d{1,18}") ? Long.parseLong(value) : Long.MIN_VALUE;
        if (number < min || number > max) {
            throw new IllegalArgumentException(
                    "option " + name + " must be an integer from " + min + " to " + max);
        }
        return number;
    }

    @SuppressWarnings("JdkObsolete") // Java 8 has no alternative
    private static String unescape(String name, String value) {
        try {
            return URLDecoder.decode(value, "UTF-8");
        } catch (UnsupportedEncodingException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "option " + name + " has a malformed escape; write % as %25", e);
        }
    }

    /**
     * Returns the maximum number of messages that a consumer buffers, given that of the connection.
     */
    public int prefetchOr(int ofConnection) {
        return prefetch == 0 ? ofConnection : prefetch;
    }

    public boolean isExclusive() {
        return isExclusive;
    }

    public boolean isNoLocal() {
        return isNoLocal;
    }

    public @Nullable String selector() {
        return selector;
    }

    /**
     * Returns whether the destination overrides a producer's priority, delivery mode or time to
     * live.
     */
    public boolean overridesProducer() {
        return priority != APPLICATION_DEFINED
                || deliveryMode != APPLICATION_DEFINED
                || timeToLiveMs != APPLICATION_DEFINED;
    }

    public int priorityOr(int ofProducer) {
        return choose(priority, ofProducer, Message.DEFAULT_PRIORITY);
    }

    public int deliveryModeOr(int ofProducer) {
        return choose(deliveryMode, ofProducer, Message.DEFAULT_DELIVERY_MODE);
    }

    public long timeToLiveMsOr(long ofProducer) {
        return timeToLiveMs == APPLICATION_DEFINED ? ofProducer : timeToLiveMs;
    }

    private static int choose(int value, int ofProducer, int ofQueue) {
        return value == APPLICATION_DEFINED ? ofProducer : value == QUEUE_DEFINED ? ofQueue : value;
    }
}
