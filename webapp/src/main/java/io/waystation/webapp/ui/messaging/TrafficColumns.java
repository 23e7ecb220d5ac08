package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.AttachEvent;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.data.provider.DataGenerator;

import io.waystation.management.ManagementException;
import io.waystation.management.connect.Load;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.Ticker;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import tools.jackson.databind.node.ObjectNode;

import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Two columns of a grid that change by themselves: how many messages, and how many a second. They
 * are asked for once lines are shown, for these alone, and again every ten seconds.
 *
 * @param <T> a line
 */
final class TrafficColumns<T> implements DataGenerator<T> {

    private static final long serialVersionUID = 1;

    private static final Logger LOG = LoggerFactory.getLogger(TrafficColumns.class);
    private static final long AGAIN_NS = TimeUnit.SECONDS.toNanos(10);

    private final Grid<T> grid;
    private final transient Function<T, String> name;
    private final transient BiFunction<Operator, Collection<String>, Map<String, Load>> question;
    private final transient Map<String, T> shown = new ConcurrentHashMap<>();
    private transient volatile Map<String, Load> known = Map.of();

    // By the ticker's thread alone:
    private transient Set<String> asked = Set.of();
    private long askedNs;

    /**
     * @param name of a line
     * @param question about some names
     */
    TrafficColumns(
            Grid<T> grid,
            Function<T, String> name,
            BiFunction<Operator, Collection<String>, Map<String, Load>> question) {
        this.grid = grid;
        this.name = name;
        this.question = question;
        grid.addDataGenerator(this);
        grid.addAttachListener(this::begin);
    }

    /** Adds the columns. */
    void show(String messagesHeader, String perSecondHeader) {
        grid.addColumn(row -> text(row, load -> Long.toString(load.messages())))
                .setHeader(messagesHeader);
        grid.addColumn(
                        row ->
                                text(
                                        row,
                                        load ->
                                                String.format(
                                                        Locale.ROOT, "%.1f", load.perSecond())))
                .setHeader(perSecondHeader);
    }

    private String text(T row, Function<Load, String> figure) {
        Load load = known.get(name.apply(row));
        return load == null ? "–" : figure.apply(load);
    }

    private void begin(AttachEvent event) {
        Operator operator = CurrentUser.ifAny();
        if (operator != null) {
            UI ui = event.getUI();
            Runnable stop = Ticker.of(ui).every(() -> look(ui, operator));
            grid.addDetachListener(
                    left -> {
                        left.unregisterListener();
                        stop.run();
                    });
        }
    }

    private void look(UI ui, Operator operator) {
        Set<String> names = Set.copyOf(shown.keySet());
        boolean isOld = System.nanoTime() - askedNs > AGAIN_NS;
        if (names.isEmpty() || (asked.containsAll(names) && !isOld)) {
            return;
        }
        asked = names;
        askedNs = System.nanoTime();
        Map<String, Load> loads = ask(operator, names);
        Future<?> unused =
                ui.access(
                        () -> {
                            known = loads;
                            shown.values().forEach(grid.getDataProvider()::refreshItem);
                        });
    }

    /** Nothing while the cluster does not answer. */
    private Map<String, Load> ask(Operator operator, Set<String> names) {
        try {
            return question.apply(operator, names);
        } catch (ManagementException e) {
            LOG.debug("There are no figures: {}", e.getMessage());
            return Map.of();
        }
    }

    @Override
    public void generateData(T row, ObjectNode json) {
        shown.put(name.apply(row), row);
    }

    @Override
    public void destroyData(T row) {
        shown.remove(name.apply(row));
    }

    @Override
    public void destroyAllData() {
        shown.clear();
    }
}
