package io.waystation.runner;

import java.util.List;
import java.util.Set;

/**
 * The classes of one suite and module that share a JVM.
 *
 * @param classes their names, or an empty list for all
 */
record Batch(String suite, String module, List<String> classes) {

    /** In one process, these suites mostly wait for leases, elections and alarms. */
    private static final Set<String> WAITING =
            Set.of("accidents", "backup", "clients", "cluster", "dr", "grpc", "security", "sites");

    /** With real processes, these suites measure time or run many nodes. */
    private static final Set<String> DEMANDING =
            Set.of(
                    "back-pressure",
                    "console-cluster",
                    "drills",
                    "interop",
                    "migration",
                    "site-loss");

    /** In the short tier, these modules keep a core busy. The others wait half of the time. */
    private static final Set<String> BUSY =
            Set.of("tests/system", "tests/simulation", "tests/console");

    /** These download a Debian system and the libraries of earlier releases. */
    private static final Set<String> DOWNLOADING = Set.of("packages", "upgrade", "old-releases");

    /**
     * Estimates generously, because an overloaded machine causes elections that no test planned.
     */
    double cores() {
        if (suite.equals(Unit.SHORT)) {
            return BUSY.contains(module) ? 1 : 0.5;
        }
        if (module.startsWith("tests/") && !module.equals("tests/simulation")) {
            return DEMANDING.contains(suite) ? 2 : 1.3;
        }
        return WAITING.contains(suite) ? 0.65 : 1;
    }

    /**
     * Returns whether it gets a network of its own, where outside servers listen on any address.
     */
    boolean isIsolated() {
        return !suite.equals(Unit.SHORT) && !DOWNLOADING.contains(suite);
    }

    Unit unit(String test) {
        return new Unit(suite, module, test);
    }
}
