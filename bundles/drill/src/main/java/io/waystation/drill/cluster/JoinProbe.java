package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;

import java.time.Duration;

/** Checks through the HTTP API whether an added node has joined its local cluster. */
record JoinProbe(ClusterFile cluster, String added) {
    /**
     * Waits until every running node that has a console confirms the join.
     *
     * @throws ClusterException on timeout, or if the added node has exited
     */
    void await(Awaiter awaiter, Duration timeout) {
        try {
            awaiter.await(timeout, this::problem);
        } catch (ClusterException e) {
            throw withAdvice(e);
        }
    }

    /** Adds what the user should do to an error that occurred after the node was added. */
    ClusterException withAdvice(ClusterException error) {
        String next =
                cluster.node(added).isRunning()
                        ? "It keeps trying to join"
                        : "Start it with 'local-cluster start'";
        String problem = String.valueOf(error.getMessage());
        // An error of several lines ends with the node's own output.
        String separator = problem.contains("\n") ? "\n" : ". ";
        return new ClusterException(
                problem + separator + next + "; repeating 'add' would add another node.", error);
    }

    private String problem() {
        if (!cluster.node(added).isRunning()) {
            throw new ClusterException(added + " exited before it joined; see its log");
        }
        // The added node comes first, so that the others are not polled while its API starts.
        for (ClusterNode node : cluster.nodes().reversed()) {
            String problem = runsConsole(node) ? problemAt(node) : "";
            if (!problem.isEmpty()) {
                return added + " runs, but its join is not confirmed: " + problem;
            }
        }
        return "";
    }

    private static boolean runsConsole(ClusterNode node) {
        return node.state() == ProcessState.RUNNING
                && NodeLauncher.consoleUrl(node.output()).isPresent();
    }

    private String problemAt(ClusterNode node) {
        try (ApiClient api = node.api(cluster.plan())) {
            JsonNode known = api.get("/nodes");
            if (known.valueStream().noneMatch(each -> each.path("leader").asBoolean())) {
                return node.name() + " knows no controller leader";
            }
            return known.valueStream().anyMatch(this::isAddedAndUp)
                    ? ""
                    : node.name() + " is not connected to it";
        } catch (ApiException e) {
            return "the request to " + node.name() + " failed: " + e.getMessage();
        }
    }

    private boolean isAddedAndUp(JsonNode node) {
        return node.path("id").asText().equals(added) && node.path("state").asText().equals("UP");
    }
}
