package io.waystation.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Finds the units of a build. JUnit searches each module when it is first needed. */
final class Catalog {

    /** This suite runs only if it or one of its classes is named. */
    static final String ON_REQUEST = "old-releases";

    private final TestJvms jvms;
    private final Map<String, List<Unit>> listed = new HashMap<>();

    Catalog(TestJvms jvms) {
        this.jvms = jvms;
    }

    /** Returns whether a name is {@code [SUITE:]CLASS}, rather than a suite or a module. */
    static boolean namesClass(String name) {
        return !name.equals(name.toLowerCase(Locale.ROOT));
    }

    /** Returns the modules that have been searched, with all their units. */
    Map<String, List<Unit>> listed() {
        return listed;
    }

    List<Unit> all() throws IOException, InterruptedException {
        return unitsOf(jvms.reactor().modulesWithTests());
    }

    /** Returns the units that run unless the user names some. */
    List<Unit> defaults() throws IOException, InterruptedException {
        return all().stream().filter(unit -> !unit.suite().equals(ON_REQUEST)).toList();
    }

    /** Returns the units of {@code SUITE}, {@code [SUITE:]MODULE} or {@code [SUITE:]CLASS}. */
    List<Unit> select(String name) throws IOException, InterruptedException {
        List<String> modules = jvms.reactor().modulesWithTests();
        String part = name.substring(name.indexOf(':') + 1);
        String suite = name.contains(":") ? name.substring(0, name.indexOf(':')) : "";
        List<Unit> units;
        if (namesClass(part)) {
            units = unitsOfClass(part);
        } else if (modules.contains(part)) {
            units = unitsOf(List.of(part));
            if (suite.isEmpty()) {
                units.removeIf(unit -> unit.suite().equals(ON_REQUEST));
            }
        } else {
            units = unitsOf(modules);
            units.removeIf(unit -> !unit.suite().equals(name));
        }
        units.removeIf(unit -> !suite.isEmpty() && !unit.suite().equals(suite));
        if (units.isEmpty()) {
            throw new RunnerException(
                    "This build has no suite, module or test class '"
                            + name
                            + "'; tests/suites.md lists the suites.");
        }
        return units;
    }

    /** The name may include the end of a package. */
    private List<Unit> unitsOfClass(String name) throws IOException, InterruptedException {
        String source = name.replace('.', '/') + ".java";
        List<String> modules = new ArrayList<>();
        for (String module : jvms.reactor().modulesWithTests()) {
            try (Stream<Path> files = Files.walk(jvms.reactor().testSources(module))) {
                if (files.anyMatch(file -> file.endsWith(source))) {
                    modules.add(module);
                }
            }
        }
        List<Unit> units = unitsOf(modules);
        units.removeIf(unit -> !("." + unit.test()).endsWith("." + name));
        return units;
    }

    private List<Unit> unitsOf(List<String> modules) throws IOException, InterruptedException {
        List<Unit> units = new ArrayList<>();
        for (String module : modules) {
            if (!listed.containsKey(module)) {
                listed.put(module, list(module));
            }
            units.addAll(listed.get(module));
        }
        return units;
    }

    private List<Unit> list(String module) throws IOException, InterruptedException {
        Path file = jvms.reactor().root().resolve(module).resolve("target/test.units");
        ProcessBuilder jvm = jvms.prepare(module, Unit.SHORT).inheritIO();
        jvm.command().addAll(List.of("list", file.toString()));
        if (jvm.start().waitFor() != 0) {
            throw new RunnerException("Failed to list the tests of " + module + ".");
        }
        return Files.readAllLines(file).stream()
                .map(line -> line.split(" ", 2))
                .map(fields -> new Unit(fields[0], module, fields[1]))
                .toList();
    }
}
