package io.waystation.jmstests.protocols;

import io.waystation.system.server.CommandLine;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs the tests of some packages in a JVM of their own, because a system property selects their
 * provider.
 */
final class SuiteRun {
    private static final String MARK = "RESULT\t";
    static final String PASSED = "passed";

    private SuiteRun() {}

    /** Returns {@link #PASSED} or the failure for each test. */
    static Map<String, String> of(String provider, boolean usesPlugins, String... packages)
            throws Exception {
        List<String> command =
                new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        // On the reference, many tests wait in vain. One that gives up early there is only left
        // out.
        command.addAll(
                List.of(
                        "-Dprovider=" + provider,
                        "-Dplugins=" + usesPlugins,
                        "-Djms.waitMs=" + (usesPlugins ? 10_000 : 5_000),
                        "-cp",
                        System.getProperty("java.class.path"),
                        SuiteRun.class.getName()));
        command.addAll(List.of(packages));
        Map<String, String> results = new TreeMap<>();
        CommandLine.runProgram(command)
                .lines()
                .filter(line -> line.startsWith(MARK))
                .map(line -> line.split("\t", 3))
                .forEach(fields -> results.put(fields[1], fields[2]));
        return results;
    }

    public static void main(String[] packages) {
        var request =
                LauncherDiscoveryRequestBuilder.request()
                        .selectors(
                                Stream.of(packages)
                                        .map(name ->
                                                DiscoverySelectors.selectPackage(
                                                        "io.waystation.jmstests." + name))
                                        .toList())
                        .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                        .configurationParameter(
                                "junit.jupiter.execution.parallel.mode.classes.default",
                                "concurrent")
                        .configurationParameter(
                                "junit.jupiter.execution.parallel.config.strategy", "fixed")
                        .configurationParameter(
                                "junit.jupiter.execution.parallel.config.fixed.parallelism", "8");
        LauncherFactory.create()
                .execute(
                        request.build(),
                        new TestExecutionListener() {
                            @Override
                            public void executionFinished(
                                    TestIdentifier test, TestExecutionResult result) {
                                if (test.isTest()) {
                                    String name =
                                            test.getUniqueId()
                                                    .replaceAll(
                                                            "\\[engine.*jmstests\\.|[\\[\\]]|(method|test-template(-invocation)?):",
                                                            "");
                                    System.out.println(
                                            "\n"
                                                    + MARK
                                                    + name
                                                    + "\t"
                                                    + result.getThrowable()
                                                            .map(SuiteRun::describe)
                                                            .orElse(PASSED));
                                }
                            }
                        });
        System.exit(0);
    }

    private static String describe(Throwable failure) {
        return (failure
                        + " at "
                        + Stream.of(failure.getStackTrace())
                                .filter(frame -> frame.getClassName().endsWith("Test"))
                                .findFirst()
                                .map(frame -> frame.getFileName() + ":" + frame.getLineNumber())
                                .orElse(""))
                .replaceAll("\\s", " ");
    }
}
