package io.waystation.runner;

import io.waystation.runner.PathTable.Rule;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Selects the units that changed files need.
 *
 * @param units all units of the build
 */
record Selection(Reactor reactor, PathTable table, List<Unit> units) {

    /** What a file needs, and why. The path of the rule is not used. */
    private record Need(Rule rule, String reason) {
        Need(List<String> names, String reason) {
            this(new Rule("", names), reason);
        }
    }

    /** Returns the units, and prints which files have selected them. */
    Set<Unit> of(Collection<String> files, PrintStream out) throws IOException {
        Map<Need, List<String>> needs = new LinkedHashMap<>();
        for (String file : files) {
            needs.computeIfAbsent(needOf(file), _ -> new ArrayList<>()).add(file);
        }
        Set<Unit> selected = new TreeSet<>();
        needs.forEach((need, causes) -> {
            units.stream().filter(need.rule::selects).forEach(selected::add);
            out.printf(
                    "%s%s%n    selects %s (%s)%n",
                    causes.getFirst(),
                    causes.size() > 1 ? " and " + (causes.size() - 1) + " more" : "",
                    words(need.rule.names()),
                    need.reason);
        });
        out.printf(
                "Changed paths: %d. Selected classes: %d. Selected suites: %s.%n%n",
                files.size(),
                selected.size(),
                selected.isEmpty()
                        ? "none"
                        : words(selected.stream().map(Unit::suite).distinct().toList()));
        return selected;
    }

    private static String words(List<String> names) {
        return names.isEmpty() ? "nothing" : String.join(" ", names);
    }

    private Need needOf(String file) throws IOException {
        Path source = reactor.root().resolve(file);
        List<Unit> own = units.stream().filter(unit -> sourceOf(unit).equals(source)).toList();
        if (!own.isEmpty() && !isUsedByOthers(own.getFirst())) {
            return new Need(
                    own.stream().map(unit -> unit.suite() + ":" + unit.module()).sorted().toList(),
                    "a test class of these suites");
        }
        Need otherwise =
                PathTable.isMarkdown(file)
                        ? new Need(List.of(), "a document")
                        : new Need(List.of(PathTable.ALL), "no row in " + PathTable.FILE);
        return table.ruleOf(file)
                .map(rule -> new Need(rule, "the row " + rule.path()))
                .orElse(otherwise);
    }

    private Path sourceOf(Unit unit) {
        return reactor.testSources(unit.module()).resolve(unit.test().replace('.', '/') + ".java");
    }

    /** A test class that another one extends or calls is also a fixture. */
    private boolean isUsedByOthers(Unit unit) throws IOException {
        String name = unit.test().substring(unit.test().lastIndexOf('.') + 1);
        Pattern use =
                Pattern.compile("\\b(extends %1$s\\b|new %1$s\\b|%1$s(\\.|::)\\w)".formatted(name));
        Path source = sourceOf(unit);
        try (Stream<Path> tree = Files.walk(reactor.testSources(unit.module()))) {
            for (Path other : tree.filter(file -> file.toString().endsWith(".java")).toList()) {
                String text = Files.readString(other);
                if (!other.equals(source) && text.contains(name) && use.matcher(text).find()) {
                    return true;
                }
            }
        }
        return false;
    }
}
