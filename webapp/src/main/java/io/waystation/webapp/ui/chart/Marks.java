package io.waystation.webapp.ui.chart;

import com.vaadin.flow.component.Component;

import io.waystation.management.ManagementException;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.cluster.MasterChange;
import io.waystation.management.cluster.RoleChange;
import io.waystation.management.monitoring.metrics.PrimaryChange;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.Formats;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The master changes that charts mark. They are read in the background, so that charts are still
 * drawn, and keep their marks, while the controller has no leader. Thread-safe.
 */
final class Marks {
    private static final Logger LOG = LoggerFactory.getLogger(Marks.class);

    private static final long WAIT_MS_MAX = 100;

    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile List<MasterChange> latest = List.of();

    /**
     * A vertical line, as {@code charts.js} receives it.
     *
     * @param kind a {@link MasterChange.Kind} in lower case, or {@code site-change}
     * @param name the kind in the user's language
     * @param text the tooltip
     */
    public record Mark(long atMs, String kind, String name, String text) {}

    List<MasterChange> latest() {
        return latest;
    }

    /**
     * Reads the master changes, unless a read is in progress. Waits only briefly for the result.
     */
    void refresh(Operator operator) {
        if (isReading.compareAndSet(false, true)) {
            try {
                Thread.ofVirtual()
                        .name("chart-marks")
                        .start(() -> read(operator))
                        .join(WAIT_MS_MAX);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void read(Operator operator) {
        try {
            latest =
                    operator.feature(BrokerGroups.class).masterChanges().stream()
                            .filter(each -> each.isFailover() || !each.change().before().isEmpty())
                            .toList();
        } catch (ManagementException e) {
            LOG.debug("Failed to read the master changes: {}", e.getMessage());
        } finally {
            isReading.set(false);
        }
    }

    /** Describes a change of the primary site, like a master change. */
    static Mark describe(PrimaryChange change, Component texts) {
        String name = texts.getTranslation("charts.siteChange");
        return new Mark(
                change.atMs(),
                "site-change",
                name,
                "%s %s\n%s: %s → %s"
                        .formatted(
                                Formats.time(change.atMs()),
                                name,
                                change.group(),
                                change.before(),
                                change.primary()));
    }

    /** Describes a change in the language of a component. Needs the session lock. */
    static Mark describe(MasterChange each, Component texts) {
        RoleChange change = each.change();
        String kind = each.kind().name().toLowerCase(Locale.ROOT);
        return new Mark(
                each.atMs(),
                kind,
                texts.getTranslation("charts." + kind),
                "%s %s\n%s: %s → %s"
                        .formatted(
                                Formats.time(each.atMs()),
                                texts.getTranslation("history.cause." + change.reason()),
                                each.group(),
                                Formats.orNone(change.before()),
                                Formats.orNone(change.master())));
    }
}
