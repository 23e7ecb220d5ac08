package io.waystation.benchmark;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Collects the results of a store benchmark and writes them as a Markdown table and as JSON. */
final class StoreReport {
    private final List<CommitFigure> figures = new ArrayList<>();

    void add(CommitFigure figure) {
        figures.add(figure);
    }

    /** Writes {@code store.md} and {@code store.json} to a directory. */
    void write(Path directory) {
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("store.md"), markdown());
            new ObjectMapper()
                    .enable(SerializationFeature.INDENT_OUTPUT)
                    .writeValue(directory.resolve("store.json").toFile(), figures);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String markdown() {
        StringBuilder text = new StringBuilder();
        text.append("| store | group commit of | s | msg/s | p50 µs | p99 | p99.9 | p99.99 | max")
                .append(" | waited for LMDB | device bytes / payload |\n")
                .append("|---|---|---|---|---|---|---|---|---|---|---|\n");
        for (CommitFigure figure : figures) {
            text.append(
                    String.format(
                                    Locale.ROOT,
                                    "| %s | %d | %.0f | %,.0f | %,.0f | %,.0f | %,.0f | %,.0f |"
                                            + " %,.0f | %.1f %% | %.2f |%n",
                                    figure.store(),
                                    figure.batch(),
                                    figure.seconds(),
                                    figure.perSecond(),
                                    figure.p50Us(),
                                    figure.p99Us(),
                                    figure.p999Us(),
                                    figure.p9999Us(),
                                    figure.maxUs(),
                                    figure.waitedPercent(),
                                    figure.devicePerPayload())
                            .replace("NaN", "-"));
        }
        return text.toString();
    }
}
