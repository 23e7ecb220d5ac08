package io.waystation.runner;

import java.io.PrintStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A row of the table of results. */
record Row(Unit unit, Status status, Result result) {

    private static final String COLUMNS = "%-8s %7s %9s %6s  %-15s %-25s %s";

    static final String HEADER =
            COLUMNS.formatted("result", "seconds", "passed", "starts", "suite", "module", "class");

    /** Prints rows by status and duration, and then the totals of each suite and of all. */
    static void printTable(Collection<Row> rows, PrintStream out) {
        out.println(HEADER);
        rows.stream()
                .sorted(
                        Comparator.comparing(Row::status)
                                .thenComparingDouble(row -> -row.result.seconds()))
                .forEach(out::println);
        rows.stream()
                .collect(
                        Collectors.groupingBy(
                                row -> row.unit.suite(), TreeMap::new, Collectors.toList()))
                .forEach((suite, ofSuite) -> out.println(total(suite, ofSuite)));
        out.println(total("", List.copyOf(rows)));
    }

    static Result sum(Collection<Row> rows) {
        return rows.stream().map(Row::result).reduce(Result.NONE, Result::plus);
    }

    private static String total(String suite, List<Row> rows) {
        String counts =
                rows.stream()
                        .collect(
                                Collectors.groupingBy(
                                        Row::status, TreeMap::new, Collectors.counting()))
                        .entrySet()
                        .stream()
                        .map(count -> count.getValue() + " " + count.getKey().label())
                        .collect(Collectors.joining(", "));
        return format("total", sum(rows), suite, "", counts);
    }

    @Override
    public String toString() {
        String name = unit.test().replaceFirst("^io\\.waystation\\.", "");
        return format(
                status.label(), result, unit.suite(), unit.module(), name + "  " + result.note());
    }

    private static String format(
            String label, Result result, String suite, String module, String text) {
        return COLUMNS.formatted(
                        label,
                        String.format(Locale.ROOT, "%.1f", result.seconds()),
                        result.passed() + "/" + result.tests(),
                        result.starts() == 0 ? "-" : result.starts(),
                        suite,
                        module,
                        text)
                .stripTrailing();
    }
}
