package io.waystation.management.cluster.plugin;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.rpc.LastResponses;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.monitoring.prometheus.PluginReport;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.management.PluginAction;
import io.waystation.spi.management.PluginAlarm;
import io.waystation.spi.management.PluginMonitor;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Provides access to the actions and monitors that this node's plugins have registered. Runs on
 * every node, so that any console can show the alarms of all plugins. Thread-safe.
 */
@Component(service = PluginExtensions.class, immediate = true)
public final class PluginExtensions {
    private static final Logger LOG = LoggerFactory.getLogger(PluginExtensions.class);
    private static final long ACTION_TIMEOUT_MS = 30_000;
    private static final int RUNNING_ACTIONS_MAX = 8;
    private static final NodeCall<String, Alarms> ALARMS =
            new NodeCall<>("plugin.alarms", String.class, Alarms.class, Duration.ofSeconds(5))
                    .readOnly();

    record Alarms(List<ReplicaAlarm> list) {}

    /** Describes a {@link PluginAction}. */
    public record Offer(
            String plugin, String name, String summary, List<String> parameters, Role role) {}

    private final LastResponses<String, Alarms> alarmResponses;
    private final PluginServices<PluginMonitor, PluginReport> monitors;
    private final PluginServices<PluginAction, Optional<Offer>> actions;
    private final Semaphore running = new Semaphore(RUNNING_ACTIONS_MAX);

    @Activate
    public PluginExtensions(BundleContext container, @Reference NodeCalls calls) {
        alarmResponses = new LastResponses<>(calls, ALARMS);
        monitors =
                new PluginServices<>(
                        container,
                        PluginMonitor.class,
                        PluginMonitor.TIMEOUT_MS,
                        (plugin, monitor) ->
                                new PluginReport(
                                        plugin,
                                        bounded(monitor.alarms()),
                                        bounded(monitor.metrics())));
        actions =
                new PluginServices<>(
                        container,
                        PluginAction.class,
                        PluginMonitor.TIMEOUT_MS,
                        (plugin, action) -> Optional.of(offer(plugin, action)));
        calls.serve(
                ALARMS,
                _ -> new Alarms(reports().stream().flatMap(PluginExtensions::alarms).toList()));
    }

    private static <T> List<T> bounded(List<T> items) {
        if (items.size() > PluginMonitor.ITEMS_MAX) {
            throw new IllegalStateException(
                    "More than " + PluginMonitor.ITEMS_MAX + " alarms or metrics");
        }
        return List.copyOf(items);
    }

    private static Offer offer(String plugin, PluginAction action) {
        return new Offer(
                plugin,
                action.name(),
                action.summary(),
                List.copyOf(action.parameters()),
                action.requiresAdministrator() ? Role.ADMINISTRATOR : Role.OPERATOR);
    }

    private static Stream<ReplicaAlarm> alarms(PluginReport report) {
        return report.alarms().stream()
                .map(alarm ->
                        new ReplicaAlarm(
                                "PLUGIN",
                                report.plugin() + "/" + alarm.subject(),
                                0,
                                alarm.message()));
    }

    /** Polls the monitors of this node's plugins, and returns their alarms and metrics. */
    public Collection<PluginReport> reports() {
        return monitors.poll((plugin, e) ->
                        new PluginReport(
                                plugin,
                                List.of(
                                        new PluginAlarm(
                                                "monitor",
                                                "The plugin's monitor failed: " + e.getMessage())),
                                List.of()))
                .values();
    }

    /** Returns the plugin alarms of all reachable nodes, by node. */
    public Map<String, List<ReplicaAlarm>> clusterAlarms() {
        Map<String, List<ReplicaAlarm>> alarms = new HashMap<>();
        alarmResponses.poll("").forEach((node, response) -> alarms.put(node, response.list()));
        return alarms;
    }

    Map<Offer, ServiceReference<PluginAction>> offers() {
        Map<Offer, ServiceReference<PluginAction>> offers = new LinkedHashMap<>();
        actions.poll(
                        (plugin, e) -> {
                            LOG.warn(
                                    "An action of plugin {} is unavailable: {}",
                                    plugin,
                                    e.getMessage());
                            return Optional.empty();
                        })
                .forEach((service, offer) ->
                        offer.ifPresent(found -> offers.putIfAbsent(found, service)));
        return offers;
    }

    String invoke(
            ServiceReference<PluginAction> action, PluginServices.Call<PluginAction, String> call) {
        if (!running.tryAcquire()) {
            throw Reason.FAILED.because(
                    "PLUGIN_ACTIONS_BUSY",
                    "{0} plugin actions are still running; retry later",
                    RUNNING_ACTIONS_MAX);
        }
        return actions.start(action, ACTION_TIMEOUT_MS, call, running::release).await();
    }
}
