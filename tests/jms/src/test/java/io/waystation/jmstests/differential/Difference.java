package io.waystation.jmstests.differential;

import io.waystation.jmstests.differential.Comparison.Mismatch;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A deliberate difference from ActiveMQ Classic, which is one row of the manual's table.
 *
 * @param example writes a program that shows the difference
 * @param rule recognizes its mismatches
 * @param isGeneral whether the rule applies to all programs, and not only to the example
 */
record Difference(Row row, Consumer<Program> example, Predicate<Mismatch> rule, boolean isGeneral) {

    /** The cells of the table. The last one also gives the reason. */
    record Row(Set<Protocol> protocols, String situation, String classic, String ours) {
        /** Describes a difference that generated programs meet too. */
        Difference anywhere(Predicate<Mismatch> rule, Consumer<Program> example) {
            return new Difference(this, example, rule, true);
        }

        /** Describes an input that Classic accepts, and that our error calls by this name. */
        Difference refusedAs(String name, Consumer<Program> example) {
            return new Difference(
                    this,
                    example,
                    each ->
                            each.classic().equals(Outcome.OK.result())
                                    && each.comparison()
                                            .ours()
                                            .get(each.index())
                                            .detail()
                                            .contains(name),
                    false);
        }

        /**
         * Describes a difference that is accepted in no other program.
         *
         * @param mismatches each as {@code field: Classic's value / our value}
         */
        Difference onlyIn(Consumer<Program> example, String... mismatches) {
            List<String> accepted = List.of(mismatches);
            return onlyIn(example, each -> accepted.contains(each.toString()));
        }

        Difference onlyIn(Consumer<Program> example, Predicate<Mismatch> rule) {
            return new Difference(this, example, rule, false);
        }
    }

    static Row row(Set<Protocol> protocols, String situation, String classic, String ours) {
        return new Row(EnumSet.copyOf(protocols), situation, classic, ours);
    }

    boolean explains(Mismatch mismatch) {
        return row.protocols.contains(mismatch.program().protocol) && rule.test(mismatch);
    }

    String toTableRow() {
        List<String> titles = row.protocols.stream().map(protocol -> protocol.title).toList();
        String protocols =
                titles.size() == Protocol.values().length ? "all" : String.join(", ", titles);
        return "| "
                + String.join(
                        " | ", Stream.of(row.situation, protocols, row.classic, row.ours).toList())
                + " |\n";
    }
}
