package io.waystation.benchmark.compare;

import io.waystation.benchmark.StealTime;
import io.waystation.benchmark.dr.Deployment;
import io.waystation.benchmark.load.Mode;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Unmatched;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The {@code compare} command. */
@Command(
        name = "compare",
        sortOptions = false,
        showDefaultValues = true,
        customSynopsis = "compare [OPTIONS] --side A [OPTIONS OF A] --side B [OPTIONS OF B]",
        description =
                "Keeps two sets of servers running on 127.0.0.1, loads them in alternating turns,"
                    + " and prints the median and range of A / B. Nothing else should run on the"
                    + " machine.",
        footer = "%nOptions of a side. Before the first --side, they apply to both:")
final class Compare {
    /** The servers are mostly warm after the first mode. */
    private static final int LATER_WARM_UP_DIVISOR = 4;

    @Option(
            names = "--modes",
            split = ",",
            defaultValue = "SYNC_16",
            description = "${COMPLETION-CANDIDATES}.")
    private Set<Mode> modes = new LinkedHashSet<>();

    @Option(names = "--rounds", description = "Measured turns of each side, 1 to 1000.")
    private int rounds = 8;

    @Option(names = "--seconds", description = "Length of a turn, 1 to 600.")
    private int seconds = 2;

    @Option(
            names = "--warm-up",
            description = "Seconds for both sides together, 0 to 3600. Later modes get a quarter.")
    private int warmUpSeconds = 60;

    @Unmatched private List<String> common = new ArrayList<>();

    final List<SideOptions> sides = new ArrayList<>();

    public static void main(String[] arguments) {
        prepareProcess();
        System.exit(execute(List.of(arguments)));
    }

    static void prepareProcess() {
        Deployment.killNodesOnExit();
        // Qpid JMS logs each connection, and ActiveMQ's client warns of each that starts late.
        Logger.getLogger("").setLevel(Level.SEVERE);
    }

    private static int execute(List<String> arguments) {
        if (arguments.contains("--help")) {
            CommandLine.usage(new Compare(), System.out);
            System.out.print(new CommandLine(new SideOptions()).getHelp().optionList());
            return 0;
        }
        Compare compare;
        try {
            compare = parse(arguments);
        } catch (IllegalArgumentException | ParameterException e) {
            System.err.println(e.getMessage() + "\nSee --help.");
            return 2;
        }
        System.out.println("compare " + String.join(" ", arguments));
        try {
            compare.run();
            return 0;
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
            return 1;
        }
    }

    static Compare parse(List<String> arguments) {
        int[] starts =
                IntStream.range(0, arguments.size())
                        .filter(i -> arguments.get(i).matches("--side(=.*)?"))
                        .toArray();
        if (starts.length != 2) {
            throw new IllegalArgumentException("Give --side twice");
        }
        Compare compare = new Compare();
        new CommandLine(compare)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs(arguments.subList(0, starts[0]).toArray(String[]::new));
        requireTimes(compare.rounds, compare.seconds, compare.warmUpSeconds);
        compare.addSide(arguments.subList(starts[0], starts[1]));
        compare.addSide(arguments.subList(starts[1], arguments.size()));
        if (compare.sides.stream().allMatch(side -> side.profile != null)) {
            throw new IllegalArgumentException(
                    "--profile is for one side, because they share the client's process");
        }
        return compare;
    }

    private void addSide(List<String> own) {
        sides.add(SideOptions.parse(Stream.concat(common.stream(), own.stream()).toList(), modes));
    }

    static void requireTimes(int rounds, int seconds, int warmUpSeconds) {
        requireRange("--rounds", rounds, 1, 1_000);
        requireRange("--seconds", seconds, 1, 600);
        requireRange("--warm-up", warmUpSeconds, 0, 3_600);
    }

    static void requireRange(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(option + " must be " + min + " to " + max);
        }
    }

    private void run() throws Exception {
        SideOptions first = sides.getFirst();
        SideOptions second = sides.getLast();
        try (Side a = new Side(first.layout, List.of(first.client));
                Side b = new Side(second.layout, List.of(second.client))) {
            a.start();
            b.start();
            Duration warmUp = Duration.ofSeconds(warmUpSeconds);
            for (Mode mode : modes) {
                try (MeasuredLoad ofA = a.open(first, mode, b);
                        MeasuredLoad ofB = b.open(second, mode, a)) {
                    measure(mode, new Alternation(ofA, ofB), warmUp);
                }
                warmUp = Duration.ofSeconds(warmUpSeconds).dividedBy(LATER_WARM_UP_DIVISOR);
            }
        }
    }

    private void measure(Mode mode, Alternation alternation, Duration warmUp) throws Exception {
        long warmNs = System.nanoTime() + warmUp.toNanos();
        alternation.warmUp(() -> System.nanoTime() >= warmNs);
        StealTime steal = StealTime.now();
        List<Round> measured =
                alternation.measure(
                        rounds,
                        Duration.ofSeconds(seconds),
                        round ->
                                System.err.printf(
                                        Locale.ROOT,
                                        "%s: A %,.0f, B %,.0f messages/s%n",
                                        mode,
                                        round.a().outcome().perSecond(),
                                        round.b().outcome().perSecond()));
        System.out.printf(
                Locale.ROOT,
                "%n%s%nSteal time: %.0f %%%n",
                new Report(mode, measured).markdown(),
                StealTime.now().percentSince(steal));
    }
}
