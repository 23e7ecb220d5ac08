package io.waystation.spi.management;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/**
 * A plugin's alarms and metrics. Register it as an OSGi service.
 *
 * <p>It is polled every few seconds, by one thread at a time. If it throws, takes more than {@link
 * #TIMEOUT_MS} or returns more than {@link #ITEMS_MAX} alarms or metrics, the node raises an alarm
 * about the plugin instead.
 */
@ConsumerType
public interface PluginMonitor {
    long TIMEOUT_MS = 2_000;
    int ITEMS_MAX = 200;

    /** Returns the active alarms. An alarm is cleared when it is no longer returned. */
    default List<PluginAlarm> alarms() throws Exception {
        return List.of();
    }

    /** Returns the current values of the plugin's metrics. */
    default List<PluginMetric> metrics() throws Exception {
        return List.of();
    }
}
