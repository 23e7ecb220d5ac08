package io.waystation.runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** Runs the short tier of all modules at the end of {@code mvn verify}. Not thread-safe. */
public final class ShortTier implements Scheduler.Listener {

    /** A node process costs as much CPU time as ten warm nodes. */
    static final int NODE_PROCESSES_MAX = 20;

    private static final String TABLE = "target/short-tier.txt";
    private static final int SLOWEST_SHOWN = 10;

    private final PrintStream out;
    private final List<Row> rows = new ArrayList<>();

    ShortTier(PrintStream out) {
        this.out = out;
    }

    /** Runs in the root of the source tree, and takes {@code -Dkey=value} and {@code --cores N}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        // A signal that only Maven receives must also end the tests.
        ProcessHandle.current().parent().ifPresent(ShortTier::exitWith);
        try {
            System.exit(new ShortTier(System.out).run(Options.parse(arguments)) ? 0 : 1);
        } catch (RunnerException e) {
            System.err.println(e.getMessage());
            System.exit(2);
        }
    }

    private static void exitWith(ProcessHandle parent) {
        // A callback would block the common pool, which the shutdown hook needs.
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    parent.onExit().join();
                    System.exit(1);
                });
    }

    boolean run(Options options) throws IOException, InterruptedException {
        Reactor reactor = new Reactor(Path.of(""));
        List<Batch> batches =
                reactor.modulesWithTests().stream()
                        .map(module -> new Batch(Unit.SHORT, module, List.of()))
                        .toList();
        out.println("Running the tests of " + batches.size() + " modules");
        new Scheduler(new TestJvms(reactor, options.properties()), options.cores(), this)
                .run(batches, new Summary(reactor.root().resolve(Summary.FILE)));
        try (PrintStream table = new PrintStream(TABLE, StandardCharsets.UTF_8)) {
            Row.printTable(rows, table);
        }
        return conclude();
    }

    @Override
    public void finished(Unit unit, Result result, Path log) {
        Row row = new Row(unit, result.status(), result);
        rows.add(row);
        if (row.status() == Status.FAILED) {
            out.println(row + " (" + log + ")");
        }
    }

    @Override
    public void ended(Job job) throws IOException {
        String module = job.batch().module();
        out.print(job.failures());
        out.printf(
                "%s, Time elapsed: %d s -- in %s%n",
                counts(rows.stream().filter(row -> row.unit().module().equals(module)).toList()),
                job.elapsed().toSeconds(),
                module);
    }

    /** Prints the end of the report, and returns whether the tier has passed. */
    boolean conclude() {
        List<Row> slowest =
                rows.stream()
                        .sorted(Comparator.comparingDouble(row -> -row.result().seconds()))
                        .limit(SLOWEST_SHOWN)
                        .toList();
        print("The slowest classes (" + TABLE + " has all):", slowest::contains);
        print("Classes with skipped tests:", row -> row.status() == Status.SKIPPED);
        print("Classes with failed tests:", row -> row.status() == Status.FAILED);
        Result total = Row.sum(rows);
        boolean isWithinLimit = total.starts() <= NODE_PROCESSES_MAX;
        if (!isWithinLimit) {
            print(
                    "Too many node processes were started. Use warm nodes, or the long tier:",
                    row -> row.result().starts() > 0);
        }
        out.printf("%nNode processes: %d of at most %d%n", total.starts(), NODE_PROCESSES_MAX);
        out.println(counts(rows));
        return total.failed() == 0 && total.passed() > 0 && isWithinLimit;
    }

    private void print(String title, Predicate<Row> filter) {
        List<Row> matching =
                rows.stream()
                        .filter(filter)
                        .sorted(Comparator.comparingDouble(row -> -row.result().seconds()))
                        .toList();
        if (!matching.isEmpty()) {
            out.printf("%n%s%n%s%n", title, Row.HEADER);
            matching.forEach(out::println);
        }
    }

    /** Uses Surefire's words, which build servers recognize. Any exception counts as a failure. */
    private static String counts(List<Row> rows) {
        Result total = Row.sum(rows);
        return "Tests run: %d, Failures: %d, Errors: 0, Skipped: %d"
                .formatted(total.tests(), total.failed(), total.skipped());
    }
}
