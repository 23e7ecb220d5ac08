package io.waystation.jmstests.differential;

import io.waystation.jmstests.differential.Step.Event;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The traces of one program on both brokers. */
record Comparison(Program program, List<Outcome> classic, List<Outcome> ours) {
    /** The value of a field that a message lacks. */
    static final String ABSENT = "absent";

    /** The field of a mismatch that concerns a whole step. */
    static final String RESULT = "result";

    /**
     * One value that differs.
     *
     * @param message Classic's message that has the field; empty for {@link #RESULT}
     */
    record Mismatch(
            Comparison comparison,
            int index,
            String field,
            String classic,
            String ours,
            Map<String, String> message) {
        Program program() {
            return comparison.program;
        }

        Step step() {
            return program().steps.get(index);
        }

        String get(String name) {
            return message.getOrDefault(name, ABSENT);
        }

        /** Returns the step that has sent the message. */
        Step.Send send() {
            return find(Step.Send.class, send -> send.label().equals(get(Application.LABEL)));
        }

        /** Returns the address from which the message was received. */
        String source() {
            return subscription().address();
        }

        /** Returns whether the message was received before its present consumer was opened. */
        boolean hasReturned() {
            if (history().isEmpty()) {
                return false;
            }
            Step opening = subscription();
            return comparison.classic.subList(0, program().steps.indexOf(opening)).stream()
                    .flatMap(outcome -> outcome.messages().stream())
                    .anyMatch(each -> get(Application.LABEL).equals(each.get(Application.LABEL)));
        }

        private Step.Subscribe subscription() {
            String consumer = ((Step.Reading) step()).consumer();
            return find(Step.Subscribe.class, each -> each.consumer().equals(consumer));
        }

        private <T extends Step> T find(Class<T> kind, Predicate<T> test) {
            return program().steps.stream()
                    .filter(kind::isInstance)
                    .map(kind::cast)
                    .filter(test)
                    .findFirst()
                    .orElseThrow();
        }

        List<Event> history() {
            return switch (step()) {
                case Step.Receive receive -> receive.history();
                case Step.Drain drain ->
                        drain.histories().getOrDefault(get(Application.LABEL), List.of());
                default -> List.of();
            };
        }

        @Override
        public String toString() {
            return field + ": " + classic + " / " + ours;
        }
    }

    static Comparison of(Program program, Brokers brokers) throws Exception {
        return new Comparison(
                program,
                Application.run(program, brokers.classicPort(program.protocol)),
                Application.run(program, brokers.waystationPort(program.protocol)));
    }

    /** Returns all that differs. A stop counts even if it happens on both brokers. */
    List<Mismatch> mismatches() {
        List<Mismatch> found = new ArrayList<>();
        for (int i = 0; i < Math.min(classic.size(), ours.size()); i++) {
            Outcome expected = classic.get(i);
            Outcome actual = ours.get(i);
            if (!expected.result().equals(actual.result())
                    || expected.result().equals(Outcome.STOPPED)) {
                found.add(
                        new Mismatch(
                                this, i, RESULT, expected.result(), actual.result(), Map.of()));
                continue;
            }
            for (int m = 0; m < expected.messages().size(); m++) {
                found.addAll(compare(i, expected.messages().get(m), actual.messages().get(m)));
            }
        }
        return found;
    }

    private List<Mismatch> compare(
            int index, Map<String, String> expected, Map<String, String> actual) {
        Set<String> fields = new TreeSet<>(expected.keySet());
        fields.addAll(actual.keySet());
        return fields.stream()
                .map(field ->
                        new Mismatch(
                                this,
                                index,
                                field,
                                expected.getOrDefault(field, ABSENT),
                                actual.getOrDefault(field, ABSENT),
                                expected))
                .filter(each -> !each.classic.equals(each.ours))
                .toList();
    }

    /** Returns these mismatches, and the program with both traces. */
    String describe(List<Mismatch> mismatches) {
        StringBuilder text = new StringBuilder(program.name + " differs (Classic / Waystation):\n");
        for (Mismatch each : mismatches) {
            text.append(
                    "! %s step %d %s %s %s %s%n"
                            .formatted(
                                    program.name,
                                    each.index,
                                    each.step().getClass().getSimpleName(),
                                    each.get(Application.LABEL),
                                    each.history(),
                                    each));
        }
        for (int i = 0; i < program.steps.size(); i++) {
            text.append("%3d %s%n".formatted(i, program.steps.get(i)));
            String expected = i < classic.size() ? classic.get(i).toString() : "not run";
            String actual = i < ours.size() ? ours.get(i).toString() : "not run";
            if (!expected.equals("ok") || !actual.equals("ok")) {
                text.append(
                        "      Classic:    %s%n      Waystation: %s%n".formatted(expected, actual));
            }
        }
        return text.toString();
    }
}
