package io.waystation.management.cluster.plugin;

import io.waystation.management.ManagementException;
import io.waystation.spi.console.ConsolePanel;

import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/** The console panels of this node's plugins. Thread-safe. */
public final class PluginPanels {
    private static final Logger LOG = LoggerFactory.getLogger(PluginPanels.class);

    private final PluginServices<ConsolePanel, PluginPanel> panels;

    public PluginPanels(BundleContext container, long timeoutMs) {
        panels = new PluginServices<>(container, ConsolePanel.class, timeoutMs, PanelSnapshot::of);
    }

    List<PluginPanel> read() {
        return List.copyOf(panels.poll(PluginPanels::failed).values());
    }

    private static PluginPanel failed(String plugin, ManagementException failure) {
        if (failure.getCause() != null) {
            LOG.warn("The panel of plugin {} cannot be shown", plugin, failure.getCause());
        }
        return new PluginPanel(plugin, "", List.of(), false, failure.text());
    }
}
