package io.waystation.spi.settings;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts sizes and durations such as {@code 10GB} and {@code 72h} to a setting's unit. Stateless.
 */
final class Quantities {
    /**
     * Matches a number followed by a unit. At most two decimal places are accepted, because 1.000
     * means one thousand in many countries.
     */
    private static final Pattern QUANTITY =
            Pattern.compile("([0-9]{1,19}(?:\\.[0-9]{1,2})?)\\h*([a-z%]+)");

    private enum Dimension {
        SIZE,
        TIME,
        RATIO
    }

    private enum Unit {
        BYTES(Dimension.SIZE, 1, "B", "b|bytes?"),
        KIB(Dimension.SIZE, 1L << 10, "KiB", "k|ki|kb|kib"),
        MIB(Dimension.SIZE, 1L << 20, "MiB", "m|mi|mb|mib"),
        GIB(Dimension.SIZE, 1L << 30, "GiB", "g|gi|gb|gib"),
        TIB(Dimension.SIZE, 1L << 40, "TiB", "t|ti|tb|tib"),
        MS(Dimension.TIME, 1, "ms", "ms"),
        SECONDS(Dimension.TIME, 1_000, "s", "s|sec|seconds?"),
        MINUTES(Dimension.TIME, 60_000, "min", "m|min|minutes?"),
        HOURS(Dimension.TIME, 3_600_000, "h", "h|hours?"),
        DAYS(Dimension.TIME, 86_400_000, "d", "d|days?"),
        WEEKS(Dimension.TIME, 7 * 86_400_000L, "", "w|weeks?"),
        YEARS(Dimension.TIME, 365 * 86_400_000L, "", "y|years?"),
        PERCENT(Dimension.RATIO, 1, "%", "%");

        private final Dimension dimension;
        private final BigDecimal factor;

        /** Empty for a unit that is only read, because earlier releases could not read it. */
        private final String symbol;

        private final String spellings;

        Unit(Dimension dimension, long factor, String symbol, String spellings) {
            this.symbol = symbol;
            this.dimension = dimension;
            this.factor = BigDecimal.valueOf(factor);
            this.spellings = spellings;
        }
    }

    private Quantities() {}

    /**
     * Converts a quantity to a whole number in the unit of a setting. The unit is taken from the
     * setting's key, such as milliseconds for {@code intervalMs} and bytes for {@code bytesMax}.
     * Sizes are powers of 1024, and from 1 KiB on are rounded up to whole bytes. A year has 365
     * days.
     *
     * @return empty if the units do not match, or any other result would have to be rounded
     */
    static Optional<String> inUnitOf(String key, String text) {
        Matcher quantity = QUANTITY.matcher(text.toLowerCase(Locale.ROOT));
        Unit target = unitOf(key);
        if (target == null || !quantity.matches()) {
            return Optional.empty();
        }
        BigDecimal number = new BigDecimal(quantity.group(1));
        return Stream.of(Unit.values())
                .filter(unit ->
                        unit.dimension == target.dimension
                                && quantity.group(2).matches(unit.spellings))
                .map(unit -> number.multiply(unit.factor))
                .map(amount ->
                        target == Unit.BYTES && amount.compareTo(Unit.KIB.factor) >= 0
                                ? amount.setScale(0, RoundingMode.CEILING)
                                : amount)
                .filter(amount -> amount.remainder(target.factor).signum() == 0)
                .map(amount ->
                        amount.divideToIntegralValue(target.factor).toBigInteger().toString())
                .findFirst();
    }

    /** Returns the name of the unit that a key names, or an empty string. */
    static String unitName(String key) {
        Unit unit = unitOf(key);
        return unit == null ? "" : unit.name().toLowerCase(Locale.ROOT);
    }

    /** Formats a number in the largest unit that needs no rounding, such as 64 MiB or 3 d. */
    static String readable(String key, long number) {
        Unit source = unitOf(key);
        if (source == null || number == 0) {
            return Long.toString(number);
        }
        BigDecimal amount = BigDecimal.valueOf(number).multiply(source.factor);
        Unit largest = source;
        for (Unit unit : Unit.values()) {
            if (!unit.symbol.isEmpty()
                    && unit.dimension == source.dimension
                    && amount.remainder(unit.factor).signum() == 0) {
                largest = unit;
            }
        }
        return amount.divideToIntegralValue(largest.factor).toBigInteger() + " " + largest.symbol;
    }

    private static @Nullable Unit unitOf(String key) {
        for (String word : key.split("[._]|(?<=[a-z0-9])(?=[A-Z])", -1)) {
            for (Unit unit : Unit.values()) {
                if (unit.name().equalsIgnoreCase(word)) {
                    return unit;
                }
            }
        }
        return null;
    }
}
