package io.waystation.spi.management;

import io.waystation.spi.Check;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * The current value of one of a plugin's metric series. It is exported as {@code
 * waystation_plugin_<name>} with the additional label {@code plugin}.
 *
 * @param name the metric name. Like the label names, it consists of lower-case letters, digits and
 *     underscores. The metric is a counter if the name ends in {@code _total}, and otherwise a
 *     gauge
 * @param help one sentence that describes the metric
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
