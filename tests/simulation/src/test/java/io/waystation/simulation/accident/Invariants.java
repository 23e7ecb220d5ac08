package io.waystation.simulation.accident;

import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.simulation.cluster.RawClient;
import io.waystation.simulation.embedded.NodeApi;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks the guarantees that must hold after any fault, using only client and operator interfaces.
 */
record Invariants(Deployment deployment, MessageLedger ledger, Transcript transcript) {
    private static final int READ_TIMEOUT_MS = 10_000;

    /**
     * Checks that each acknowledged message that survived on any disk is readable or in quarantine.
     */
    void checkNothingIsLost() throws Exception {
        BitSet missing = ledger.required();
        long startNs = System.nanoTime();
        boolean isComplete =
                Deadline.after(Deadline.LIMIT)
                        .await(() -> {
                            read(startNs).ifPresent(missing::andNot);
                            if (!missing.isEmpty()) {
                                missing.andNot(quarantined());
                            }
                            return missing.isEmpty();
                        });
        if (!isComplete) {
            fail(
                    "%d of %d acknowledged messages are neither readable nor in quarantine: %s"
                            .formatted(
                                    missing.cardinality(),
                                    ledger.required().cardinality(),
                                    missing));
        }
    }

    /** Returns the messages that the master serves. */
    BitSet readable() throws Exception {
        BitSet found = new BitSet();
        long startNs = System.nanoTime();
        if (!Deadline.after(Deadline.LIMIT)
                .await(() -> {
                    read(startNs).ifPresent(found::or);
                    return !found.isEmpty();
                })) {
            fail("The master serves no message");
        }
        return found;
    }

    /** Checks that each replica of a site serves the messages; a damaged one after its repair. */
    void checkReplicasServe(String site, BitSet expected) throws Exception {
        for (String node : deployment.layout.nodes(site)) {
            BitSet missing = (BitSet) expected.clone();
            if (!Deadline.after(Deadline.LIMIT)
                    .await(() -> {
                        read(node).ifPresent(missing::andNot);
                        return missing.isEmpty();
                    })) {
                fail(node + " lacks messages that the master has: " + missing);
            }
        }
    }

    /** Checks that the two sites never acknowledged sends at the same time. */
    void checkOneSiteWrites() {
        ledger.findOverlappingSites()
                .ifPresent(overlap -> fail("Both sites acknowledged at once: " + overlap));
    }

    /** Checks that every running node has ended its change of the sites, or says why it waits. */
    void checkChangesEndOrExplain() throws Exception {
        checkAllNodes(
                "neither ends a change of the sites nor says what it waits for",
                node -> !isChanging(node) || explainsItsWait(node));
    }

    /** Checks that no change of the sites is left, so that automatic failover is enabled again. */
    void checkChangesHaveEnded() throws Exception {
        checkAllNodes("has not ended a change of the sites", node -> !isChanging(node));
    }

    private void checkAllNodes(String failure, Predicate<String> condition) throws Exception {
        for (String node : deployment.running(deployment.layout.brokers())) {
            if (!Deadline.after(Deadline.LIMIT).await(() -> condition.test(node))) {
                fail(node + " " + failure);
            }
        }
    }

    private boolean isChanging(String node) {
        SiteConfiguration stored = deployment.node(node).sites().current();
        return stored.isTakeoverSuspended() || SiteChangeOperator.stepOf(stored).isPresent();
    }

    private boolean explainsItsWait(String node) {
        try {
            JsonNode overview = deployment.node(node).api().get("/dr/settings");
            return !overview.path("waitingFor").asText().isEmpty();
        } catch (NodeApi.Refused withItsCause) {
            return true;
        }
    }

    /**
     * Checks that a node of a three-node cluster never acknowledges sends while the other two are
     * down. Such an acknowledgement would indicate that the node has formed a second cluster. The
     * check is skipped for {@code async}, where a master may acknowledge without its slaves until
     * its lease expires.
     */
    void checkNoNodeWritesAlone(long sinceNs) {
        Layout layout = deployment.layout;
        if (layout.isStandalone() || layout.strategy().equals("async")) {
            return;
        }
        for (MessageLedger.Acknowledgement acknowledgement : ledger.since(sinceNs)) {
            if (deployment.running(layout.nodes(acknowledgement.site())).size() == 1) {
                fail(
                        acknowledgement.node()
                                + " acknowledged while the rest of its cluster was down");
            }
        }
    }

    /**
     * Checks that a group that cannot accept or deliver messages raises an alarm and fails the
     * cluster check.
     */
    void checkOutageIsReported() throws Exception {
        long startNs = System.nanoTime();
        List<String> running = deployment.running(deployment.layout.brokers());
        if (!running.isEmpty()
                && !Deadline.after(Deadline.LIMIT)
                        .await(() ->
                                read(startNs).isPresent()
                                        || running.stream().allMatch(this::reportsOutage))) {
            fail(
                    "The group is unavailable, but no alarm is raised or the check passes on "
                            + running.stream().filter(node -> !reportsOutage(node)).toList());
        }
    }

    private boolean reportsOutage(String node) {
        NodeApi api = deployment.node(node).api();
        if (api.get("/alarms").isEmpty()) {
            return false;
        }
        try {
            return !api.get("/cluster/check").path("passed").asBoolean();
        } catch (NodeApi.Refused failsTheCommandToo) {
            return true;
        }
    }

    /**
     * Reads the entire topic from the node that acknowledged the latest send. Returns empty if no
     * send since {@code sinceNs} was acknowledged or the read fails.
     */
    private Optional<BitSet> read(long sinceNs) {
        List<MessageLedger.Acknowledgement> recent = ledger.since(sinceNs);
        return recent.isEmpty() ? Optional.empty() : read(recent.getLast().node());
    }

    /** Reads the entire topic from a node. Returns empty if that fails. */
    Optional<BitSet> read(String node) {
        try (RawClient client = new RawClient(deployment.brokerAddress(node), READ_TIMEOUT_MS)) {
            BitSet found = new BitSet();
            client.read(Producers.TOPIC, 0)
                    .values()
                    .forEach(body -> found.or(MessageLedger.messagesIn(body)));
            return Optional.of(found);
        } catch (Exception | AssertionError e) {
            transcript.note("cannot read from " + node + ": " + e);
            return Optional.empty();
        }
    }

    private BitSet quarantined() {
        BitSet found = new BitSet();
        for (String site : deployment.layout.sites()) {
            // It is enough to query one node per site, because each node lists the quarantine
            // entries of its whole cluster.
            String node = deployment.layout.nodes(site).getLast();
            NodeApi api = deployment.node(node).api();
            try {
                for (JsonNode entry : api.get("/quarantine")) {
                    export(api, entry.path("id").asText(), found);
                }
            } catch (NodeApi.Refused e) {
                transcript.note(node + " " + e.getMessage());
            }
        }
        return found;
    }

    private void export(NodeApi api, String id, BitSet found) {
        try {
            for (long from = 0; from >= 0; ) {
                JsonNode page =
                        api.get("/quarantine/" + id + "/messages", Map.of("from", "" + from));
                for (JsonNode message : page.path("messages")) {
                    byte[] body = Base64.getDecoder().decode(message.path("body").asText());
                    found.or(MessageLedger.messagesIn(new String(body, StandardCharsets.UTF_8)));
                }
                from = page.path("next").asLong();
            }
        } catch (NodeApi.Refused e) {
            transcript.note(e.getMessage());
        }
    }
}
