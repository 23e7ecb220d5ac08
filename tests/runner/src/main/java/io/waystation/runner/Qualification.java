package io.waystation.runner;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Implements {@code tests/qualify}, in the root of a source tree that has just been built. */
public final class Qualification {
    private final Options options;
    private final Reactor reactor = new Reactor(Path.of(""));
    private final Git git = new Git(reactor.root());
    private final PathTable table = PathTable.read(reactor.root());
    private final Fingerprints sources = new Fingerprints(reactor, table, git.files());
    private final Summary summary = new Summary(reactor.root().resolve(Summary.FILE));
    private final TestJvms jvms;

    /** The results of a run that is not recorded. */
    private final Map<Unit, Row> unrecorded = new HashMap<>();

    private Qualification(Options options) throws IOException, InterruptedException {
        this.options = options;
        jvms = new TestJvms(reactor, options.properties());
    }

    /** Exits with 1 unless every selected class has passed or was skipped, and 2 for bad usage. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try {
            System.exit(new Qualification(Options.parse(arguments)).run() ? 0 : 1);
        } catch (RunnerException e) {
            System.err.println(e.getMessage());
            System.exit(2);
        }
    }

    private boolean run() throws IOException, InterruptedException {
        Catalog catalog = new Catalog(jvms);
        Set<Unit> selected = new TreeSet<>();
        if (!options.since().isEmpty()) {
            Set<String> changes = git.changesSince(options.since());
            selected.addAll(new Selection(reactor, table, catalog.all()).of(changes, System.out));
        } else if (options.names().isEmpty()) {
            selected.addAll(catalog.defaults());
        }
        Set<Unit> named = new HashSet<>();
        for (String name : options.names()) {
            selected.addAll(catalog.select(name));
            named.addAll(Catalog.namesClass(name) ? catalog.select(name) : List.of());
        }
        catalog.listed().forEach(summary::retain);
        if (options.has(Options.FAILED)) {
            selected.removeIf(unit -> row(unit).status() != Status.FAILED);
        }
        if (!options.has(Options.REPORT)) {
            execute(selected.stream().filter(unit -> named.contains(unit) || isDue(unit)).toList());
        }
        List<Row> rows = selected.stream().map(this::row).toList();
        Row.printTable(rows, System.out);
        return rows.stream().allMatch(row -> row.status().isAcceptable());
    }

    /** Only a fresh build with default properties is known to correspond to the sources. */
    private boolean isRecorded() {
        return !options.has(Options.NO_BUILD) && options.properties().isEmpty();
    }

    private boolean isDue(Unit unit) {
        return options.has(Options.AGAIN)
                || options.has(Options.FAILED)
                || !isRecorded()
                || !summary.isDone(unit, sources.of(unit));
    }

    private Row row(Unit unit) {
        return unrecorded.getOrDefault(unit, summary.row(unit, sources.of(unit)));
    }

    private void execute(Collection<Unit> units) throws IOException, InterruptedException {
        List<Batch> batches = new ArrayList<>();
        units.stream()
                .collect(Collectors.groupingBy(unit -> List.of(unit.suite(), unit.module())))
                .forEach((key, same) ->
                        batches.add(
                                new Batch(
                                        key.get(0),
                                        key.get(1),
                                        same.stream().map(Unit::test).toList())));
        if (batches.stream().anyMatch(Batch::isIsolated)) {
            NetworkNamespace.requireSupport();
        }
        new Scheduler(jvms, options.cores(), this::record).run(batches, summary);
    }

    private void record(Unit unit, Result result, Path log) {
        // The summary is committed, so it must not name this machine's directories.
        String note = result.note().replace(reactor.root() + "/", "");
        Result noted =
                result.withNote(
                        result.failed() > 0
                                ? note + " (" + reactor.root().relativize(log) + ")"
                                : note);
        if (isRecorded()) {
            summary.add(unit, sources.of(unit), noted);
            try {
                summary.write();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        } else {
            unrecorded.put(unit, new Row(unit, noted.status(), noted));
        }
        System.err.printf("%tT %s%n", LocalTime.now(ZoneId.systemDefault()), row(unit));
    }
}
