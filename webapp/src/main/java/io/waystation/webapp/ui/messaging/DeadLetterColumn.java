package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.UI;

import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.ConsumerGroup;
import io.waystation.management.messaging.browse.DeadLetters;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Ticker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The pending dead letters in the list of consumer groups. They are counted in the background, so
 * that the list does not wait for them. Callers must hold the session lock.
 */
final class DeadLetterColumn {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterColumn.class);
    private static final long POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final DataGrid<ConsumerGroup> grid;
    private volatile long polledNs = System.nanoTime();

    /** The pending dead letters of the groups that have any; empty while they are unknown. */
    private Optional<Map<String, Long>> pending = Optional.empty();

    DeadLetterColumn(DataGrid<ConsumerGroup> grid) {
        this.grid = grid;
        Ticker.whileAttached(
                grid,
                (ui, operator) -> {
                    if (System.nanoTime() - polledNs >= POLL_INTERVAL_NS) {
                        poll(ui, operator);
                    }
                });
    }

    void addColumn() {
        grid.number("redelivery.pending", this::pending);
    }

    /** Returns the number of a group's pending dead letters, or -1 if it is unknown. */
    long pending(ConsumerGroup group) {
        return pending.map(counts -> counts.getOrDefault(group.name(), 0L)).orElse(-1L);
    }

    /** Counts again at once. */
    void refresh(Operator operator) {
        UI ui = UI.getCurrent();
        Thread.startVirtualThread(() -> poll(ui, operator));
    }

    private void poll(UI ui, Operator operator) {
        polledNs = System.nanoTime();
        Optional<Map<String, Long>> latest = count(operator);
        ui.accessLater(
                        () -> {
                            if (!latest.equals(pending)) {
                                pending = latest;
                                grid.getDataProvider().refreshAll();
                            }
                        },
                        () -> {})
                .run();
    }

    private static Optional<Map<String, Long>> count(Operator operator) {
        try {
            return Optional.of(
                    operator.feature(DeadLetters.class).counts().stream()
                            .collect(
                                    Collectors.toMap(
                                            DeadLetters.GroupCount::group,
                                            DeadLetters.GroupCount::pending)));
        } catch (ManagementException e) {
            LOG.debug("Failed to count the dead letters: {}", e.getMessage());
            return Optional.empty();
        }
    }
}
