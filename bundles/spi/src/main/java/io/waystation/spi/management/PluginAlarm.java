package io.waystation.spi.management;

import java.util.Objects;

/**
 * A condition that needs an operator's attention. Texts beyond 1,000 characters are shortened.
 *
 * @param subject identifies the alarm within the plugin
 * @param message what is wrong and what to do, in English
 */
public record PluginAlarm(String subject, String message) {
    public PluginAlarm {
        Objects.requireNonNull(subject, "subject");
        Objects.requireNonNull(message, "message");
    }
}
