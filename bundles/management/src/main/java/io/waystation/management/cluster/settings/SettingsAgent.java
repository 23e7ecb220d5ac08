package io.waystation.management.cluster.settings;

import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.rules.DataKeys;
import io.waystation.management.cluster.rules.NodeRules;
import io.waystation.management.cluster.settings.NodeSettingsReport.NodeStatus;
import io.waystation.management.cluster.settings.SettingsPlan.Difference;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.spi.text.Text;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** Reads and changes this node's settings for any console. No secret leaves it. Thread-safe. */
@Component(
        service = {},
        immediate = true)
public final class SettingsAgent {
    static final NodeCall<String, Snapshot> READ =
            new NodeCall<>("settings.read", String.class, Snapshot.class, Duration.ofSeconds(5))
                    .readOnly();
    static final NodeCall<Edit, Outcome> CHECK =
            new NodeCall<>("settings.check", Edit.class, Outcome.class);
    static final NodeCall<Edit, Outcome> SAVE =
            new NodeCall<>("settings.save", Edit.class, Outcome.class);

    private static final Logger LOG = LoggerFactory.getLogger(SettingsAgent.class);

    /** A node's values by key. A map is empty if its values are unknown. */
    record Snapshot(
            NodeStatus status,
            Map<String, String> effective,
            Map<String, String> saved,
            Set<String> overridden) {}

    record Edit(Map<String, String> changes, String user) {}

    /** The result of an edit. */
    record Outcome(List<Difference> changes, boolean needsRestart, List<Text> effects) {}

    private final LocalSettings settings;
    private final String node;
    private final NodeRules rules;

    @Activate
    public SettingsAgent(
            BundleContext container,
            @Reference NodeCalls calls,
            @Reference NodeTransport transport,
            @Reference NodeRules rules) {
        this.rules = rules;
        settings = new LocalSettings(container);
        node = transport.self().value();
        calls.serve(READ, _ -> read());
        calls.serve(CHECK, edit -> edit(edit, false));
        calls.serve(SAVE, edit -> edit(edit, true));
    }

    private Snapshot read() {
        LocalSettings.Saved saved = settings.saved();
        Map<String, String> effective = new TreeMap<>(settings.inEffect());
        effective.putAll(rules.inForceHere());
        return new Snapshot(
                new NodeStatus(node, saved.pending(), saved.problem(), settings.refusal()),
                shown(effective),
                shown(saved.values()),
                settings.overridden());
    }

    private static Map<String, String> shown(Map<String, String> values) {
        Map<String, String> shown = new TreeMap<>(values);
        shown.replaceAll(Declaration::shown);
        return shown;
    }

    private Outcome edit(Edit edit, boolean isSaving) {
        try {
            LocalSettings.Saved next = settings.preview(edit.changes);
            List<Difference> changes = differences(edit, next.values());
            List<Text> effects = immediateEffects(edit, next);
            if (isSaving && !changes.isEmpty()) {
                Map<String, String> _ = settings.change(edit.changes);
                LOG.info("{} saved the settings {}", edit.user, edit.changes.keySet());
            }
            if (isSaving) {
                Map<String, String> requested = new TreeMap<>(next.values());
                requested
                        .keySet()
                        .removeIf(key -> !DataKeys.contains(key) || !edit.changes.containsKey(key));
                rules.request(requested, edit.user);
            }
            return new Outcome(changes, !next.pending().isEmpty(), effects);
        } catch (IllegalArgumentException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        } catch (UncheckedIOException e) {
            throw Reason.FAILED
                    .because(
                            "SETTINGS_NOT_WRITTEN",
                            "The settings file cannot be changed: {0}",
                            e.getCause())
                    .causedBy(e);
        }
    }

    private List<Text> immediateEffects(Edit edit, LocalSettings.Saved next) {
        Map<String, String> inForce = rules.inForceHere();
        return edit.changes.keySet().stream()
                .filter(key -> inForce.containsKey(key) && !next.pending().contains(key))
                .filter(key -> !Objects.equals(inForce.get(key), next.values().get(key)))
                .map(key ->
                        Text.of(
                                "EFFECT_IMMEDIATE",
                                "{0} takes effect at once, because a node has started with"
                                        + " that value",
                                key))
                .toList();
    }

    private List<Difference> differences(Edit edit, Map<String, String> next) {
        LocalSettings.Saved now = settings.saved();
        List<Difference> changes = new ArrayList<>();
        Map<String, String> inForce = rules.inForceHere();
        for (String key : new TreeMap<>(edit.changes).keySet()) {
            String saved = now.values().getOrDefault(key, "");
            String before = now.pending().contains(key) ? saved : inForce.getOrDefault(key, saved);
            String after = next.getOrDefault(key, "");
            // An edit that makes an invalid file valid is a change, whatever the value.
            if (!before.equals(after) || !saved.equals(after) || !now.problem().isEmpty()) {
                changes.add(
                        new Difference(
                                node,
                                key,
                                Declaration.shown(key, before),
                                Declaration.shown(key, after)));
            }
        }
        return changes;
    }
}
