package io.waystation.launcher.config;

/**
 * One setting of a node.
 *
 * @param key its name in {@code etc/waystation.properties} and after {@code -D}
 * @param type type and range
 * @param defaultText what holds when nothing is written; must fit the type
 * @param pid the component configuration that carries it
 * @param help what it does, in a sentence or three, without line breaks
 */
public record Setting(
        String key, ValueType type, String defaultText, ComponentPid pid, String help) {

    public Setting {
        type.parse(defaultText);
    }
}
