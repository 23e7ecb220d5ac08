package io.waystation.management.plugin;

import io.waystation.spi.console.ConsolePanel;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The panels that plugins bring, as they come and go. There is one of these for all operators: who
 * asks while a panel is being asked shares its answer. Any thread.
 */
public final class PluginPanels {

    /** Each may hold a thread. */
    private static final int PANELS_MAX = 50;

    private final BundleContext context;
    private final long answerMsMax;
    private final Map<ServiceReference<ConsolePanel>, PanelInvocation> underWay =
            new ConcurrentHashMap<>();

    /**
     * @param answerMsMax what is waited for a panel
     */
    public PluginPanels(BundleContext context, long answerMsMax) {
        this.context = context;
        this.answerMsMax = answerMsMax;
    }

    /** Asks all at the same time. */
    List<PluginPanel> read() {
        List<PanelInvocation> answers =
                references().stream()
                        .sorted(Comparator.reverseOrder())
                        .limit(PANELS_MAX)
                        .map(reference -> underWay.computeIfAbsent(reference, this::ask))
                        .toList();
        return answers.stream().map(PanelInvocation::await).toList();
    }

    private Collection<ServiceReference<ConsolePanel>> references() {
        try {
            return context.getServiceReferences(ConsolePanel.class, null);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private PanelInvocation ask(ServiceReference<ConsolePanel> reference) {
        Bundle bundle = reference.getBundle();
        String plugin = bundle == null ? "" : String.valueOf(bundle.getSymbolicName());
        return new PanelInvocation(
                plugin,
                answerMsMax,
                () -> {
                    try {
                        return read(plugin, reference);
                    } finally {
                        underWay.remove(reference);
                    }
                });
    }

    /** The container may make the service now, which is the plugin's code, too. */
    private PluginPanel read(String plugin, ServiceReference<ConsolePanel> reference)
            throws Exception {
        ConsolePanel panel = context.getService(reference);
        if (panel == null) {
            throw new IllegalStateException("Its service is gone, or does not start");
        }
        try {
            return PanelSnapshot.of(plugin, panel);
        } finally {
            context.ungetService(reference);
        }
    }
}
