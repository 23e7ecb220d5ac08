package com.example.waystation.hold;

import io.waystation.spi.management.PluginAlarm;
import io.waystation.spi.management.PluginMetric;
import io.waystation.spi.management.PluginMonitor;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Reports an active maintenance hold, which blocks writes, as an alarm and as a gauge metric. */
@Component(immediate = true)
public final class HoldMonitor implements PluginMonitor {
    private final Path hold;

    @Activate
    public HoldMonitor(BundleContext context) {
        hold = HoldStrategy.holdBeside(context);
    }

    @Override
    public List<PluginAlarm> alarms() {
        return Files.exists(hold)
                ? List.of(new PluginAlarm("hold", "Writes are suspended for maintenance."))
                : List.of();
    }

    @Override
    public List<PluginMetric> metrics() {
        return List.of(
                new PluginMetric(
                        "hold_active",
                        "1 while writes are suspended.",
                        Map.of(),
                        Files.exists(hold) ? 1 : 0));
    }
}
