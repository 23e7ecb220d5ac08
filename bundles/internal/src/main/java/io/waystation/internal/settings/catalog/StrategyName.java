package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.ValueType;

import java.util.Locale;
import java.util.Set;

/**
 * The value type for the name of a replication strategy. The names of built-in strategies are
 * case-insensitive; a plugin's strategy name must be spelled as the plugin defines it.
 */
public record StrategyName() implements ValueType {

    /** The strategies that are part of the appliance. */
    public static final Set<String> SHIPPED = Set.of("single", "sync", "async", "raft");

    @Override
    public Object parse(String text) {
        String lowerCase = text.toLowerCase(Locale.ROOT);
        return SHIPPED.contains(lowerCase) ? lowerCase : new Name().parse(text);
    }

    @Override
    public String range() {
        return new Name().range();
    }
}
