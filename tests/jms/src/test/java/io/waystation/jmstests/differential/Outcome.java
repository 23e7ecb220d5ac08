package io.waystation.jmstests.differential;

import java.util.List;
import java.util.Map;

/**
 * What an application sees of one step.
 *
 * @param result {@link #OK}, the labels of the received messages, or the kind of a failure
 * @param detail the text of a failure, which is not compared
 * @param messages the fields of each received message
 */
record Outcome(String result, String detail, List<Map<String, String>> messages) {
    static final Outcome OK = new Outcome("ok", "", List.of());

    /**
     * The result of a step that has timed out, or that an earlier difference has made impossible.
     */
    static final String STOPPED = "stopped";

    static Outcome of(List<Map<String, String>> messages) {
        return new Outcome(
                messages.stream().map(each -> each.get(Application.LABEL)).toList().toString(),
                "",
                messages);
    }

    @Override
    public String toString() {
        return result
                + (detail.isEmpty() ? "" : ": " + detail)
                + (messages.isEmpty() ? "" : " " + messages);
    }
}
