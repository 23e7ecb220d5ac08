package io.waystation.simulation.accident;

import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.waystation.simulation.embedded.NodeApi;

import org.jspecify.annotations.Nullable;

import java.util.BitSet;
import java.util.List;

/**
 * Checks that every acknowledged message is readable, and not merely quarantined, after a failover
 * that promised so: a manual one that the status called lossless, or an automatic one of a
 * synchronous group. Once the operator has accepted a loss, nothing is promised until the next
 * recovery. Not thread-safe.
 */
final class LosslessFailovers {
    private final Deployment deployment;
    private final MessageLedger ledger;
    private final Invariants invariants;
    private final Transcript transcript;

    /** The messages that were already unreadable at the last recovery. */
    private final BitSet lostEarlier = new BitSet();

    /** The messages that were acknowledged before a manual failover that was called lossless. */
    private @Nullable BitSet promised;

    private boolean isWatching;
    private boolean isSync;
    private int epoch;

    LosslessFailovers(Deployment deployment, MessageLedger ledger, Transcript transcript) {

        this.deployment = deployment;
        this.ledger = ledger;
        this.invariants = new Invariants(deployment, ledger, transcript);
        this.transcript = transcript;
    }

    /** Starts again from a healthy installation. */
    void restart() throws Exception {
        if (!deployment.layout.hasTwoSites()) {
            return;
        }
        JsonNode link = deployment.api("a").get("/dr").path(0);
        epoch = link.path("epoch").asInt();
        isSync = link.path("mode").asText().equals("sync");
        promised = null;
        lostEarlier.clear();
        lostEarlier.or(ledger.required());
        lostEarlier.andNot(readAt(link.path("primary").asText()));
        isWatching = true;
    }

    /** Records whether both sites are known to have the mode {@code sync}. */
    void setSync(boolean isConfirmed) {
        isSync = isConfirmed;
    }

    /** Records an event after which a failover may lose messages, such as a reseed. */
    void acceptLoss() {
        isWatching = false;
    }

    /** Records a switchover, which loses nothing in either mode. */
    void switchedOver() {
        epoch++;
    }

    /** Records what the status promises, just before the operator fails over to the site. */
    void beforeFailover(String site) {
        JsonNode link = link(site);
        transcript.note("status at " + site + ": " + link);
        boolean hasTakenOver =
                link.path("primary").asText().equals(site) && link.path("epoch").asInt() > epoch;
        if (hasTakenOver && (isSync || promised != null)) {
            return;
        }
        if (link.path("mirror").asText().equals(site)
                && link.path("failoverLoss").asText().equals("none")) {
            // Without a witness, the old primary may acknowledge further messages when it returns.
            promised = promised == null ? ledger.required() : promised;
        } else {
            acceptLoss();
        }
    }

    /** Checks the site that has acknowledged the last send since the given time. */
    void check(long sinceNs) throws Exception {
        List<MessageLedger.Acknowledgement> recent = ledger.since(sinceNs);
        if (!isWatching || recent.isEmpty()) {
            return;
        }
        String site = recent.getLast().site();
        JsonNode link = link(site);
        if (!link.path("primary").asText().equals(site) || link.path("epoch").asInt() <= epoch) {
            return;
        }
        epoch = link.path("epoch").asInt();
        if (promised == null && !isSync) {
            acceptLoss();
            return;
        }
        String kind = promised == null ? "An automatic failover" : "A lossless failover";
        BitSet missing = ledger.required();
        if (promised != null) {
            missing.and(promised);
            isWatching = false;
        }
        missing.andNot(lostEarlier);
        int count = missing.cardinality();
        missing.andNot(readAt(site));
        if (!missing.isEmpty()) {
            fail("%s to site %s lost the acknowledged messages %s".formatted(kind, site, missing));
        }
        transcript.note("%s to site %s kept all %d messages".formatted(kind, site, count));
    }

    private BitSet readAt(String site) throws Exception {
        BitSet found = new BitSet();
        long sinceNs = System.nanoTime();
        boolean isRead =
                Deadline.after(Deadline.LIMIT)
                        .await(() ->
                                ledger.since(sinceNs).reversed().stream()
                                        .filter(each -> each.site().equals(site))
                                        .findFirst()
                                        .flatMap(each -> invariants.read(each.node()))
                                        .map(read -> {
                                            found.or(read);
                                            return true;
                                        })
                                        .orElse(false));
        if (!isRead) {
            fail("The primary site " + site + " has stopped serving clients");
        }
        return found;
    }

    private JsonNode link(String site) {
        try {
            return deployment.api(site).get("/dr").path(0);
        } catch (NodeApi.Refused e) {
            return TextNode.valueOf(e.getMessage());
        }
    }
}
