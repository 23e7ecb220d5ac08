package io.waystation.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The table of paths and the suites that they need. {@link #FILE} describes its format. */
record PathTable(List<Rule> rules) {
    static final String FILE = "tests/runner/paths.txt";
    static final String ALL = "all";

    /** A row of the table. */
    record Rule(String path, List<String> names) {

        boolean selects(Unit unit) {
            return names.stream().anyMatch(name -> includes(name, unit))
                    && names.stream()
                            .filter(name -> name.startsWith("-"))
                            .noneMatch(name -> includes(name.substring(1), unit));
        }

        private boolean covers(String file) {
            // A document is covered only by its own row, not by that of the code around it.
            return file.equals(path)
                    || (path.endsWith("/") && file.startsWith(path) && !isMarkdown(file));
        }

        private static boolean includes(String name, Unit unit) {
            if (name.equals(ALL) || name.equals(unit.module())) {
                return !unit.suite().equals(Catalog.ON_REQUEST);
            }
            return name.equals(unit.suite()) || name.equals(unit.suite() + ":" + unit.module());
        }
    }

    static PathTable read(Path root) throws IOException {
        return parse(Files.readAllLines(root.resolve(FILE)));
    }

    static PathTable parse(List<String> lines) {
        List<Rule> rules = new ArrayList<>();
        for (String line : lines) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            List<String> words = List.of(line.strip().split("\\s+", -1));
            if (words.size() < 2 || !words.get(1).equals("->")) {
                throw new RunnerException(
                        "A row of " + FILE + " must be PATH -> NAME..., but one is: " + line);
            }
            rules.add(new Rule(words.getFirst(), words.subList(2, words.size())));
        }
        return new PathTable(List.copyOf(rules));
    }

    static boolean isMarkdown(String file) {
        return file.endsWith(".md");
    }

    /** Returns the row with the longest path that covers a file. */
    Optional<Rule> ruleOf(String file) {
        return rules.stream()
                .filter(rule -> rule.covers(file))
                .max(Comparator.comparingInt(rule -> rule.path().length()));
    }
}
