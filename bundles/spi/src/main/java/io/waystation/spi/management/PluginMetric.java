package io.waystation.spi.management;

import io.waystation.spi.Check;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * One series, exported as {@code waystation_plugin_<name>} with the additional label {@code
 * plugin}.
 *
 * @param name lower-case letters, digits and underscores, as are label names; a counter if it ends
 *     in {@code _total}, otherwise a gauge
 * @param help one sentence
 */
public record PluginMetric(String name, String help, Map<String, String> labels, double value) {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,99}");

    public PluginMetric {
        labels = Map.copyOf(labels);
        Check.input(NAME.matcher(name).matches(), "'%s' is not a valid metric name", name);
        Check.input(!name.endsWith("_total") || value >= 0, "The counter %s is negative", name);
        for (String label : labels.keySet()) {
            Check.input(
                    NAME.matcher(label).matches() && !label.equals("plugin"),
                    "'%s' is not a valid label name",
                    label);
        }
    }
}
