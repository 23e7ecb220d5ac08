package io.waystation.drill.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;

/** Checks the disaster recovery (DR) link between two local sites through the HTTP API. */
record LinkProbe(ClusterFile cluster) {
    /**
     * Returns the reason why a broker group is not being mirrored in its configured mode, or an
     * empty string if all groups are.
     */
    String problem() {
        try (ApiClient api = cluster.nodes().getFirst().api(cluster.plan())) {
            JsonNode links = api.get("/dr");
            for (JsonNode link : links) {
                String state = link.path("state").asText();
                String detail = link.path("detail").asText();
                if (!state.equals("mirroring") || !detail.isEmpty()) {
                    return "the link of %s is %s. %s"
                            .formatted(link.path("group").asText(), state, detail);
                }
                String mode = link.path("modeInForce").asText();
                String loss = link.path("failoverLoss").asText();
                if (link.path("mode").asText().equals("sync")
                        && !(mode.equals("sync") && loss.equals("none"))) {
                    return "the sync link of %s is in mode %s, and the loss of a failover is %s"
                            .formatted(link.path("group").asText(), mode, loss);
                }
            }
            return links.size() < cluster.plan().groups() ? "not all groups are linked yet" : "";
        } catch (ApiException e) {
            return "the state of the link is unknown: " + e.getMessage();
        }
    }
}
