package io.waystation.management.security.syslog;

import io.waystation.spi.text.Text;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The observed state of audit forwarding. Immutable.
 *
 * @param backlog the records on the responding nodes whose arrival is not confirmed
 * @param nodes every node of the cluster; empty if no receiver was ever saved
 */
public record ForwardingStatus(SyslogSettings settings, long backlog, List<Node> nodes) {

    /** The result of a node's last attempt to reach the receiver. */
    public enum State {
        /** Forwarding is disabled. */
        PAUSED,
        /** No attempt has ended yet. */
        STARTING,
        DELIVERING,
        FAILING,
        /** The node does not respond. */
        UNKNOWN
    }

    /**
     * The state of one node.
     *
     * @param backlog the unconfirmed records that this node has written, as far as they are known
     * @param confirmedMs when an attempt last succeeded, in epoch milliseconds; 0 if none has since
     *     the node's start
     * @param error why the last attempt failed; empty if it did not
     */
    public record Node(String node, State state, long backlog, long confirmedMs, Text error) {}

    static ForwardingStatus of(
            SyslogSettings settings, List<String> nodes, List<NodeReport> reports) {
        Map<String, Long> backlogs = new HashMap<>();
        reports.stream()
                .flatMap(report -> report.last().keySet().stream())
                .distinct()
                .forEach(log ->
                        backlogs.merge(
                                log.substring(0, log.lastIndexOf('#')),
                                backlog(log, reports),
                                Long::sum));
        return new ForwardingStatus(
                settings,
                backlogs.values().stream().mapToLong(Long::longValue).sum(),
                nodes.stream()
                        .map(node -> row(node, backlogs.getOrDefault(node, 0L), reports))
                        .toList());
    }

    private static long backlog(String log, List<NodeReport> reports) {
        // The log's writer has checked its position against the log, which the others cannot do.
        List<NodeReport> writers =
                reports.stream().filter(each -> each.ownLog().equals(log)).toList();
        List<NodeReport> sources = writers.isEmpty() ? reports : writers;
        long last = sources.stream().mapToLong(each -> each.lastOf(log)).max().orElse(0);
        long done = sources.stream().mapToLong(each -> each.doneOf(log)).max().orElse(0);
        return Math.max(0, last - done);
    }

    private static Node row(String node, long backlog, List<NodeReport> reports) {
        return reports.stream()
                .filter(report -> report.node().equals(node))
                .findFirst()
                .map(found ->
                        new Node(node, found.state(), backlog, found.confirmedMs(), found.error()))
                .orElseGet(() -> new Node(node, State.UNKNOWN, backlog, 0, Text.EMPTY));
    }
}
