package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Mode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The {@code table} command. */
@Command(
        name = "table",
        sortOptions = false,
        showDefaultValues = true,
        description =
                "Compares Waystation with its peers in every load, with each client's defaults, and"
                    + " prints a Markdown table. Nothing else should run on the machine. The exit"
                    + " code is 1 if a row could not be measured.")
final class Table implements Callable<Integer> {
    /** New servers have yet to compile their code. */
    private static final int FIRST_WARM_UP_FACTOR = 5;

    @Spec private @Nullable CommandSpec command;

    @Option(names = "--only", description = "A regular expression to find in the rows' names.")
    private Pattern only = Pattern.compile("");

    @Option(names = "--list", description = "Print the rows' names, and measure nothing.")
    private boolean isListing;

    @Option(names = "--rounds", description = "Measured turns of each side, 1 to 1000.")
    private int rounds = 3;

    @Option(names = "--seconds", description = "Length of a turn, 1 to 600.")
    private int seconds = 1;

    @Option(
            names = "--warm-up",
            description =
                    "Seconds for both sides of a row, 0 to 3600. New servers get five times that.")
    private int warmUpSeconds = 2;

    @Option(names = "--help", usageHelp = true, description = "Print this text.")
    boolean wantsHelp;

    private final PrintStream out = System.out;
    private final Slot ours = new Slot(Row.Pairing::ours);
    private final Slot theirs = new Slot(Row.Pairing::theirs);
    private List<Row> rows = List.of();
    private volatile boolean isExiting;

    public static void main(String[] arguments) {
        Compare.prepareProcess();
        System.exit(new CommandLine(new Table()).execute(arguments));
    }

    @Override
    public Integer call() {
        rows = Row.all().stream().filter(row -> only.matcher(row.name()).find()).toList();
        validate();
        if (isListing) {
            rows.forEach(row -> out.println(row.name()));
            return 0;
        }
        // The output is only the table, whatever the libraries print.
        System.setOut(System.err);
        out.println(
                "| peer/client/mode/bytes | ratio (range) | ours, msg/s | peer, msg/s | target |"
                        + " result |");
        out.println("|---|---|---|---|---|---|");
        Runtime.getRuntime().addShutdownHook(new Thread(() -> isExiting = true));
        int exitCode = 0;
        for (Row row : rows) {
            try {
                out.println(markdown(row, measure(row)));
            } catch (Exception | LinkageError e) {
                if (isExiting) {
                    // A signal has killed the servers. New ones would outlive this process.
                    return 1;
                }
                e.printStackTrace();
                String reason = e.toString().lines().findFirst().orElseThrow().replace('|', '/');
                out.printf(
                        Locale.ROOT,
                        "| %s | | | | %.1f | failed: %s |%n",
                        row.name(),
                        row.target(),
                        reason);
                exitCode = 1;
                stopServers();
            }
        }
        stopServers();
        return exitCode;
    }

    private void validate() {
        try {
            Compare.requireTimes(rounds, seconds, warmUpSeconds);
            if (rows.isEmpty()) {
                throw new IllegalArgumentException("--only matches no row; see --list");
            }
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    Objects.requireNonNull(command).commandLine(), e.getMessage());
        }
    }

    private List<Round> measure(Row row) throws Exception {
        // A driver sets its own loader, which the next row's client must not inherit.
        Thread.currentThread().setContextClassLoader(Table.class.getClassLoader());
        boolean isWarm = ours.runs(row) && theirs.runs(row);
        Side b = theirs.sideFor(row);
        Side a = ours.sideFor(row);
        Mode mode = row.mode();
        try (MeasuredLoad ofA = a.open(row.options(row.servers().ours()), mode, b);
                MeasuredLoad ofB = b.open(row.options(row.servers().theirs()), mode, a)) {
            Alternation alternation = new Alternation(ofA, ofB);
            Duration warmUp = Duration.ofSeconds(warmUpSeconds);
            long warmNs =
                    System.nanoTime() + warmUp.toNanos() * (isWarm ? 1 : FIRST_WARM_UP_FACTOR);
            alternation.warmUp(() -> System.nanoTime() >= warmNs);
            return alternation.measure(rounds, Duration.ofSeconds(seconds), _ -> {});
        }
    }

    static String markdown(Row row, List<Round> measured) {
        Spread ratio = Spread.of(measured.stream().mapToDouble(round -> round.ratio(Table::rate)));
        long failed =
                measured.stream()
                        .mapToLong(round ->
                                round.a().outcome().failed() + round.b().outcome().failed())
                        .sum();
        if (failed > 0 || !ratio.isKnown()) {
            throw new IllegalStateException(
                    failed > 0 ? failed + " sends have failed" : "A turn had no messages");
        }
        return String.format(
                Locale.ROOT,
                "| %s | %s | %,.0f | %,.0f | %.1f | %s |",
                row.name(),
                ratio,
                Spread.of(measured.stream().map(Round::a).mapToDouble(Table::rate)).median(),
                Spread.of(measured.stream().map(Round::b).mapToDouble(Table::rate)).median(),
                row.target(),
                ratio.median() >= row.target() ? "met" : "missed");
    }

    private static double rate(Turn turn) {
        return turn.outcome().perSecond();
    }

    private void stopServers() {
        ours.stop();
        theirs.stop();
    }

    /** The servers of one side, which keep running until a row needs others. */
    private final class Slot {
        private final Function<Row.Pairing, String> arguments;
        private String running = "";
        private @Nullable Side side;

        Slot(Function<Row.Pairing, String> arguments) {
            this.arguments = arguments;
        }

        boolean runs(Row row) {
            return running.equals(arguments.apply(row.servers()));
        }

        Side sideFor(Row row) throws Exception {
            if (side == null || !runs(row)) {
                stop();
                running = arguments.apply(row.servers());
                List<Client> clients = rows.stream().filter(this::runs).map(Row::client).toList();
                side = new Side(row.options(running).layout, clients);
                side.start();
            }
            return side;
        }

        void stop() {
            try (Side _ = side) {
                side = null;
                running = "";
            }
        }
    }
}
