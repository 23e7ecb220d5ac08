package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.data.provider.DataGenerator;

import io.waystation.management.ManagementException;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.Ticker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.ObjectNode;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The live figures of a grid's rows, such as their rates. Every row initially shows the most
 * recently sampled values, so that the grid can sort all rows. After that, only the visible rows
 * are refreshed, every ten seconds.
 *
 * @param <T> the row type
 * @param <F> the figures of one row
 */
final class VisibleFigures<T, F> implements DataGenerator<T> {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(VisibleFigures.class);
    private static final long POLL_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final DataGrid<T> grid;
    private final transient Function<T, String> name;
    private final transient F unknown;
    private final transient BiFunction<Operator, Collection<String>, Map<String, F>> request;
    private final transient Map<String, T> visible = new ConcurrentHashMap<>();
    private final transient Map<String, F> figures = new HashMap<>();

    // Only the periodic refresh task uses the next two fields.
    private transient Set<String> polled = Set.of();
    private long polledNs;

    VisibleFigures(
            DataGrid<T> grid,
            Function<T, String> name,
            F unknown,
            BiFunction<Operator, Collection<String>, Map<String, F>> request) {
        this.grid = grid;
        this.name = name;
        this.unknown = unknown;
        this.request = request;
        grid.addDataGenerator(this);
        Ticker.whileAttached(grid, this::poll);
    }

    void update(Map<String, F> latest) {
        figures.putAll(latest);
        if (grid.getSortOrder().isEmpty()) {
            visible.values().forEach(grid.getDataProvider()::refreshItem);
        } else {
            grid.getDataProvider().refreshAll();
        }
    }

    F of(T row) {
        return figures.getOrDefault(name.apply(row), unknown);
    }

    private void poll(UI ui, Operator operator) {
        Set<String> names = Set.copyOf(visible.keySet());
        if (names.isEmpty()
                || (polled.containsAll(names) && System.nanoTime() - polledNs < POLL_INTERVAL_NS)) {
            return;
        }
        polled = names;
        polledNs = System.nanoTime();
        Map<String, F> latest = new HashMap<>();
        names.forEach(each -> latest.put(each, unknown));
        try {
            latest.putAll(request.apply(operator, names));
        } catch (ManagementException e) {
            LOG.debug("Failed to read traffic figures: {}", e.getMessage());
        }
        Future<?> _ = ui.access(() -> update(latest));
    }

    @Override
    public void generateData(T row, ObjectNode json) {
        visible.put(name.apply(row), row);
    }

    @Override
    public void destroyData(T row) {
        visible.remove(name.apply(row));
    }

    @Override
    public void destroyAllData() {
        visible.clear();
    }
}
