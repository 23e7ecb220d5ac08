package io.waystation.management.monitoring.metrics;

import io.waystation.controller.schema.Schema;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.H2Database;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stores the metrics history in its own database. Each sample is stored as one row of numbers. The
 * row refers to a layout, which lists the time series in the order of those numbers. Rows with the
 * same series share one layout. A crash can lose the samples of the last minute. Thread-safe.
 */
public final class HistoryStore implements AutoCloseable {

    /**
     * Maximum number of series per sample. If there are more, only the first ones in sort order are
     * stored.
     */
    static final int SERIES_MAX = 750;

    private static final Logger LOG = LoggerFactory.getLogger(HistoryStore.class);
    private static final String NAME = "history";
    private static final long WRITE_DELAY_MS = TimeUnit.MINUTES.toMillis(1);

    private final H2Database database;
    private final TrafficSamples traffic = new TrafficSamples();
    private final Map<Resolution, Long> newest = new EnumMap<>(Resolution.class);
    private Set<Series> layout = Set.of();
    private long layoutId;

    private HistoryStore(H2Database database) {
        this.database = database;
        for (Resolution each : Resolution.values()) {
            newest.put(each, number("select max(at_ms) from " + each.table()));
        }
        layoutId = number("select max(id) from layout");
    }

    /**
     * Returns the latest samples of all topics and consumer groups, which are kept in memory only.
     */
    public TrafficSamples traffic() {
        return traffic;
    }

    /** Returns the alarms about damage to the database. */
    public NodeAlarmSource alarms() {
        return database.alarms();
    }

    private long number(String sql) {
        return database.query(sql, row -> row.getLong(1)).getFirst();
    }

    /**
     * Opens or creates the database. A damaged database is moved aside, so that it does not keep
     * the console from starting.
     *
     * @throws ManagementException FAILED if a new database cannot be created either
     */
    public static HistoryStore open(Path directory) {
        try {
            return new HistoryStore(database(directory));
        } catch (ManagementException e) {
            LOG.warn("Failed to open the metrics history; archiving it and starting a new one", e);
            moveAside(directory);
            return new HistoryStore(database(directory));
        }
    }

    private static H2Database database(Path directory) {
        return H2Database.open(
                directory,
                Schema.of(
                        NAME,
                        List.of(
                                "create table if not exists layout (id bigint primary key, series"
                                        + " varchar not null)",
                                schema(Resolution.FINE),
                                schema(Resolution.COARSE))),
                WRITE_DELAY_MS);
    }

    private static void moveAside(Path directory) {
        try {
            DurableFiles.move(
                    directory.resolve(NAME + ".mv.db"), directory.resolve(NAME + ".damaged"));
        } catch (IOException e) {
            throw Reason.FAILED
                    .because(
                            "METRICS_ARCHIVE_FAILED",
                            "Failed to archive the metrics history: {0}",
                            e)
                    .causedBy(e);
        }
    }

    private static String schema(Resolution resolution) {
        return "create table if not exists "
                + resolution.table()
                + " (at_ms bigint primary key, layout bigint not null, numbers varbinary not null)";
    }

    /** Returns the time of the newest sample in epoch milliseconds, or 0 if there is none. */
    synchronized long newestMs(Resolution resolution) {
        return newest.getOrDefault(resolution, 0L);
    }

    /**
     * Stores a sample at {@link Resolution#FINE} resolution. If the sample starts a new {@link
     * Resolution#COARSE} step, the previous step is downsampled to one value per series, and
     * expired rows are deleted.
     */
    public synchronized void add(long atMs, Map<Series, Double> values) {
        long before = newestMs(Resolution.FINE);
        put(Resolution.FINE, atMs, values);
        if (before > 0 && Resolution.COARSE.stepOf(before) < Resolution.COARSE.stepOf(atMs)) {
            downsample(Resolution.COARSE.stepOf(before));
            deleteExpired(atMs);
        }
    }

    private void downsample(long stepMs) {
        Map<Series, Double> values = new HashMap<>();
        for (Timeline.Line line :
                read(Resolution.FINE, stepMs, Resolution.COARSE.stepMs(), 1).lines()) {
            Double value = line.values().getFirst();
            if (value != null) {
                values.put(new Series(line.measure(), line.of()), value);
            }
        }
        put(Resolution.COARSE, stepMs, values);
    }

    private void put(Resolution resolution, long atMs, Map<Series, Double> values) {
        if (values.isEmpty()) {
            return;
        }
        Set<Series> kept = values.size() > SERIES_MAX ? first(values.keySet()) : values.keySet();
        if (!layout.containsAll(kept)) {
            createLayout(first(kept));
        }
        ByteBuffer numbers = ByteBuffer.allocate(layout.size() * Float.BYTES);
        for (Series series : layout) {
            numbers.putFloat(values.getOrDefault(series, Double.NaN).floatValue());
        }
        long stepMs = resolution.stepOf(atMs);
        change(
                "merge into " + resolution.table() + " values (?, ?, ?)",
                stepMs,
                layoutId,
                numbers.array());
        newest.put(resolution, stepMs);
    }

    private static Set<Series> first(Set<Series> series) {
        return series.stream()
                .sorted()
                .limit(SERIES_MAX)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * Stores a new row layout, which is the list of series in a row, and deletes the layouts that
     * no row uses.
     */
    private void createLayout(Set<Series> series) {
        change(
                "delete from layout where id not in (select layout from "
                        + Resolution.FINE.table()
                        + " union select layout from "
                        + Resolution.COARSE.table()
                        + ")");
        layoutId++;
        layout = series;
        change(
                "insert into layout values (?, ?)",
                layoutId,
                series.stream().map(Series::toString).collect(Collectors.joining("\n")));
    }

    private void deleteExpired(long nowMs) {
        for (Resolution each : Resolution.values()) {
            change("delete from " + each.table() + " where at_ms < ?", nowMs - each.retentionMs());
        }
    }

    private void change(String sql, Object... values) {
        try {
            boolean _ = database.update(sql, values);
        } catch (SQLException e) {
            throw H2Database.failed(e);
        }
    }

    /**
     * Returns the stored metrics as a timeline of {@code steps} intervals of {@code stepMs} each,
     * starting at {@code fromMs}.
     */
    Timeline read(Resolution resolution, long fromMs, long stepMs, int steps) {
        TimelineBuilder timeline = new TimelineBuilder(fromMs, stepMs, steps);
        Map<Long, List<Optional<Series>>> layouts = new HashMap<>();
        database.each(
                "select at_ms, numbers, layout, series from "
                        + resolution.table()
                        + " join layout on id = layout where at_ms >= ? and at_ms < ?",
                row -> add(timeline, row, layouts),
                fromMs,
                fromMs + steps * stepMs);
        return timeline.build();
    }

    private static void add(
            TimelineBuilder timeline, ResultSet row, Map<Long, List<Optional<Series>>> layouts)
            throws SQLException {
        long id = row.getLong("layout");
        if (!layouts.containsKey(id)) {
            layouts.put(
                    id,
                    Stream.of(row.getString("series").split("\n", -1)).map(Series::parse).toList());
        }
        long atMs = row.getLong("at_ms");
        ByteBuffer numbers = ByteBuffer.wrap(row.getBytes("numbers"));
        for (Optional<Series> series : layouts.getOrDefault(id, List.of())) {
            double value = numbers.getFloat();
            if (series.isPresent() && !Double.isNaN(value)) {
                timeline.add(atMs, series.get(), value);
            }
        }
    }

    @Override
    public void close() {
        database.close();
    }
}
