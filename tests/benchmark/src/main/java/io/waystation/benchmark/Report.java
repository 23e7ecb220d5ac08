package io.waystation.benchmark;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Collects the results of a run and writes them as a Markdown table of medians and ratios, and as
 * raw JSON.
 */
final class Report {
    private static final String PEER = "ROCKETMQ";
    private static final String NODE = "WAYSTATION";

    private final List<Figure> figures = new ArrayList<>();
    private final List<Footprint> footprints = new ArrayList<>();

    void add(Session.Result result) {
        figures.addAll(result.figures());
        footprints.add(result.footprint());
    }

    /** The root object of the JSON report. */
    private record Everything(List<Figure> figures, List<Footprint> footprints) {}

    /** Writes {@code benchmark.md} and {@code benchmark.json} to a directory. */
    void write(Path directory) {
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("benchmark.md"), markdown());
            new ObjectMapper()
                    .enable(SerializationFeature.INDENT_OUTPUT)
                    .writeValue(
                            directory.resolve("benchmark.json").toFile(),
                            new Everything(figures, footprints));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String markdown() {
        StringBuilder text = new StringBuilder();
        for (String flush : flushes()) {
            text.append("### flush ").append(flush.toLowerCase(Locale.ROOT)).append("\n\n");
            appendModes(text, flush);
            appendFootprints(text, flush);
        }
        return text.toString();
    }

    private void appendModes(StringBuilder text, String flush) {
        text.append(
                        "| mode | RocketMQ msg/s | Waystation msg/s | ratio | RocketMQ"
                                + " p50/p99/p99.9 µs")
                .append(" | Waystation p50/p99/p99.9 µs | RocketMQ CPU s/M | Waystation CPU s/M")
                .append(" | CPU ratio | failed |\n|---|---|---|---|---|---|---|---|---|---|\n");
        for (Mode mode : Mode.values()) {
            List<Figure> peer = figures(flush, PEER, mode);
            List<Figure> node = figures(flush, NODE, mode);
            if (peer.isEmpty() && node.isEmpty()) {
                continue;
            }
            double peerRate = median(peer, Figure::perSecond);
            double nodeRate = median(node, Figure::perSecond);
            double peerCpu = median(peer, Figure::cpuSecondsPerMillion);
            double nodeCpu = median(node, Figure::cpuSecondsPerMillion);
            row(
                    text,
                    mode.title(),
                    range(peer, Figure::perSecond, 0),
                    range(node, Figure::perSecond, 0),
                    number(nodeRate / peerRate, 2),
                    percentiles(peer),
                    percentiles(node),
                    range(peer, Figure::cpuSecondsPerMillion, 1),
                    range(node, Figure::cpuSecondsPerMillion, 1),
                    number(nodeCpu / peerCpu, 2),
                    failed(peer) + " / " + failed(node));
        }
        text.append('\n');
    }

    private void appendFootprints(StringBuilder text, String flush) {
        List<Footprint> peer = footprints(flush, PEER);
        List<Footprint> node = footprints(flush, NODE);
        text.append("| | RocketMQ | Waystation | ratio |\n|---|---|---|---|\n");
        footprint(
                text,
                "start to first acknowledged send, s",
                2,
                peer,
                node,
                Footprint::startSeconds);
        footprint(
                text,
                "the same after kill -9 with a backlog, s",
                2,
                peer,
                node,
                Footprint::restartSeconds);
        footprint(text, "idle, % of a core", 2, peer, node, Footprint::idleCorePercent);
        footprint(text, "RssAnon, highest, MiB", 0, peer, node, Footprint::rssAnonMiB);
        footprint(text, "RSS, highest, MiB", 0, peer, node, Footprint::rssMiB);
        footprint(text, "fdatasync p50 beside it, µs", 0, peer, node, Footprint::fdatasyncP50Us);
        text.append('\n');
    }

    private static void footprint(
            StringBuilder text,
            String title,
            int digits,
            List<Footprint> peer,
            List<Footprint> node,
            ToDoubleFunction<Footprint> value) {
        row(
                text,
                title,
                range(peer, value, digits),
                range(node, value, digits),
                number(median(node, value) / median(peer, value), 2));
    }

    private Set<String> flushes() {
        Set<String> flushes = new TreeSet<>();
        footprints.forEach(footprint -> flushes.add(footprint.flush()));
        return flushes;
    }

    private List<Figure> figures(String flush, String server, Mode mode) {
        Predicate<Figure> matches =
                figure ->
                        figure.flush().equals(flush)
                                && figure.server().equals(server)
                                && figure.mode() == mode;
        return figures.stream().filter(matches).toList();
    }

    private List<Footprint> footprints(String flush, String server) {
        return footprints.stream()
                .filter(it -> it.flush().equals(flush) && it.server().equals(server))
                .toList();
    }

    private static String percentiles(List<Figure> figures) {
        return number(median(figures, Figure::p50Us), 0)
                + " / "
                + number(median(figures, Figure::p99Us), 0)
                + " / "
                + number(median(figures, Figure::p999Us), 0);
    }

    private static long failed(List<Figure> figures) {
        return figures.stream().mapToLong(Figure::failed).sum();
    }

    /**
     * Formats the median of the samples, followed by their minimum and maximum if there are several
     * benchmark rounds.
     */
    private static <T> String range(List<T> samples, ToDoubleFunction<T> value, int digits) {
        double[] sorted = sorted(samples, value);
        if (sorted.length == 0) {
            return "-";
        }
        String middle = number(median(samples, value), digits);
        return sorted.length == 1
                ? middle
                : middle
                        + " ("
                        + number(sorted[0], digits)
                        + "–"
                        + number(sorted[sorted.length - 1], digits)
                        + ")";
    }

    /** Returns the run with the median throughput. */
    static <T> T medianRun(Stream<T> runs, ToDoubleFunction<T> perSecond) {
        List<T> sorted = runs.sorted(Comparator.comparingDouble(perSecond)).toList();
        return sorted.get(sorted.size() / 2);
    }

    private static <T> double median(List<T> samples, ToDoubleFunction<T> value) {
        double[] sorted = sorted(samples, value);
        if (sorted.length == 0) {
            return Double.NaN;
        }
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    private static <T> double[] sorted(List<T> samples, ToDoubleFunction<T> value) {
        return samples.stream()
                .mapToDouble(value)
                .filter(it -> !Double.isNaN(it))
                .sorted()
                .toArray();
    }

    static String number(double value, int digits) {
        return Double.isFinite(value)
                ? String.format(Locale.ROOT, "%,." + digits + "f", value)
                : "-";
    }

    static void row(StringBuilder text, String... cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }
}
