package io.waystation.runner;

import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Lists or runs the tests of the module in the working directory, on that module's class path.
 *
 * <p>{@code list FILE} writes a line for each suite of each class. {@code run DIRECTORY SUITE
 * [CLASS...]} runs some or all classes. To {@link #EVENTS}, it writes the name of a class when it
 * starts, its name and result when it ends, and finally {@link #END}.
 */
public final class SuiteRunner {
    static final String EVENTS = "events";
    static final String END = "(end)";

    /** The file with the stack traces of failed tests. */
    static final String FAILURES = "failures.log";

    private SuiteRunner() {}

    public static void main(String[] arguments) throws IOException {
        Path target = Path.of(arguments[1]);
        if (arguments[0].equals("list")) {
            Files.write(target, list());
        } else {
            try (PrintStream events = open(target.resolve(EVENTS));
                    PrintStream failures = open(target.resolve(FAILURES))) {
                List<String> classes = List.of(arguments).subList(3, arguments.length);
                run(arguments[2], classes, new Recorder(events, failures));
                events.print(END + "\n");
            }
        }
        // Client libraries leave threads behind.
        System.exit(0);
    }

    /**
     * Returns "short" unless the test is long, and at most one suite. Any suite runs the client
     * versions that "clients" would. A long test without a suite belongs to "other".
     */
    private static Set<String> suitesOf(Set<TestTag> tags) {
        Set<String> names = new TreeSet<>(tags.stream().map(TestTag::getName).toList());
        Set<String> suites = new HashSet<>();
        if (!names.remove("full")) {
            suites.add(Unit.SHORT);
        }
        names.stream().min(Comparator.comparing("clients"::equals)).ifPresent(suites::add);
        return suites.isEmpty() ? Set.of("other") : suites;
    }

    private static PrintStream open(Path file) throws IOException {
        return new PrintStream(file.toFile(), StandardCharsets.UTF_8);
    }

    /** Selects the named classes, or all if there is no name. */
    private static LauncherDiscoveryRequestBuilder request(List<String> classes) {
        var request = LauncherDiscoveryRequestBuilder.request();
        if (!classes.isEmpty()) {
            return request.selectors(
                    classes.stream().map(DiscoverySelectors::selectClass).toList());
        }
        return request.selectors(
                        DiscoverySelectors.selectClasspathRoots(
                                Set.of(Path.of("target/test-classes"))))
                .filters(
                        ClassNameFilter.includeClassNamePatterns(
                                ClassNameFilter.STANDARD_INCLUDE_PATTERN));
    }

    private static Set<String> list() {
        TestPlan plan = LauncherFactory.create().discover(request(List.of()).build());
        Set<String> lines = new TreeSet<>();
        for (TestIdentifier type : classesOf(plan)) {
            // A parameterized class has no children before it runs.
            Stream.concat(Stream.of(type), plan.getDescendants(type).stream())
                    .filter(test -> plan.getChildren(test).isEmpty())
                    .flatMap(test -> suitesOf(test.getTags()).stream())
                    .forEach(suite -> lines.add(suite + " " + nameOf(type)));
        }
        return lines;
    }

    private static void run(String suite, List<String> classes, Recorder recorder) {
        PostDiscoveryFilter inSuite =
                test -> FilterResult.includedIf(suitesOf(test.getTags()).contains(suite));
        LauncherFactory.create().execute(request(classes).filters(inSuite).build(), recorder);
    }

    private static List<TestIdentifier> classesOf(TestPlan plan) {
        return plan.getRoots().stream()
                .flatMap(engine -> plan.getChildren(engine).stream())
                .toList();
    }

    private static String nameOf(TestIdentifier type) {
        return ((ClassSource) type.getSource().orElseThrow()).getClassName();
    }

    /** Writes the events. Thread-safe, because tests run concurrently. */
    private static final class Recorder implements TestExecutionListener {

        private final PrintStream events;
        private final PrintStream failures;

        /** The tally of the top-level class, for that class and everything in it. */
        private final Map<String, Tally> tallies = new HashMap<>();

        Recorder(PrintStream events, PrintStream failures) {
            this.failures = failures;
            this.events = events;
        }

        @Override
        public synchronized void testPlanExecutionStarted(TestPlan plan) {
            Map<String, Tally> byName = new HashMap<>();
            for (TestIdentifier type : classesOf(plan)) {
                Tally tally = byName.computeIfAbsent(nameOf(type), Tally::new);
                tally.unfinished.add(type);
                tallies.put(type.getUniqueId(), tally);
            }
        }

        @Override
        public synchronized void executionStarted(TestIdentifier test) {
            if (test.getParentId().isEmpty()) {
                return;
            }
            Tally inherited = tallies.get(test.getParentId().orElseThrow());
            Tally tally = tallies.getOrDefault(test.getUniqueId(), inherited);
            tallies.put(test.getUniqueId(), Objects.requireNonNull(tally));
            if (tally.unfinished.contains(test)) {
                System.out.println("Running " + tally.name);
                events.print(tally.name + "\n");
                tally.startedNs = System.nanoTime();
            }
        }

        @Override
        public synchronized void executionSkipped(TestIdentifier test, String reason) {
            executionStarted(test);
            executionFinished(test, TestExecutionResult.aborted(new TestAbortedException(reason)));
        }

        @Override
        public synchronized void executionFinished(
                TestIdentifier test, TestExecutionResult result) {
            if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                for (PrintStream out : List.of(System.err, failures)) {
                    out.println("FAILED " + test.getUniqueId());
                    result.getThrowable().ifPresent(failure -> failure.printStackTrace(out));
                }
            }
            Tally tally = tallies.get(test.getUniqueId());
            if (tally == null) {
                if (result.getStatus() == TestExecutionResult.Status.FAILED) {
                    // A whole engine has failed, for example to discover its tests.
                    tally = new Tally(test.getDisplayName());
                    tally.count(test, result);
                    events.print(tally.line());
                }
                return;
            }
            tally.count(test, result);
            if (tally.unfinished.remove(test)) {
                tally.elapsedNs += System.nanoTime() - tally.startedNs;
                if (tally.unfinished.isEmpty()) {
                    events.print(tally.line());
                }
            }
        }
    }

    /** The result of one top-level class. */
    private static final class Tally {

        final String name;

        /** A class appears once for each engine that has tests in it, such as ArchUnit's. */
        final Set<TestIdentifier> unfinished = new HashSet<>();

        long startedNs;
        long elapsedNs;
        private int passed;
        private int failed;
        private int skipped;
        private String note = "";

        Tally(String name) {
            this.name = name;
        }

        void count(TestIdentifier test, TestExecutionResult result) {
            boolean isNoted =
                    switch (result.getStatus()) {
                        case FAILED -> ++failed == 1;
                        case ABORTED -> ++skipped == 1 && failed == 0;
                        case SUCCESSFUL -> {
                            passed += test.isTest() ? 1 : 0;
                            yield false;
                        }
                    };
            if (isNoted) {
                note =
                        test.getLegacyReportingName()
                                + ": "
                                + result.getThrowable()
                                        .map(Throwable::getMessage)
                                        .orElse("no message");
            }
        }

        String line() {
            return String.format(
                    Locale.ROOT,
                    "%s\t%d\t%d\t%d\t%d\t%.200s\n",
                    name,
                    TimeUnit.NANOSECONDS.toMillis(elapsedNs),
                    passed,
                    failed,
                    skipped,
                    note.replaceAll("\\p{Cntrl}+", " "));
        }
    }
}
