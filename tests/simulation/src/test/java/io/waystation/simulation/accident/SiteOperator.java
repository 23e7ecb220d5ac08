package io.waystation.simulation.accident;

import static io.waystation.simulation.accident.Deployment.GROUP;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.waystation.simulation.embedded.NodeApi;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The part of the {@link SimulatedOperator} that moves the primary and repairs the link. */
final class SiteOperator {
    private static final Pattern SITE_ADVICE =
            Pattern.compile("waystation dr (failover|reseed) --(to|site) ([ab])");

    private final Deployment deployment;
    private final Layout layout;
    private final MessageLedger ledger;
    private final LosslessFailovers failovers;
    private final SiteChangeOperator changes;
    private final Transcript transcript;
    private boolean mayFailOverToBlockedMirror;
    private boolean hasFailedOver;

    SiteOperator(Deployment deployment, MessageLedger ledger, Transcript transcript) {

        this.deployment = deployment;
        this.layout = deployment.layout;
        this.ledger = ledger;
        failovers = new LosslessFailovers(deployment, ledger, transcript);
        changes = new SiteChangeOperator(deployment, ledger, failovers, transcript);
        this.transcript = transcript;
    }

    LosslessFailovers failovers() {
        return failovers;
    }

    SiteChangeOperator changes() {
        return changes;
    }

    void switchOver(String site) {
        boolean isMirror = linkStatus(site).path("mirror").asText().equals(site);
        if (command("switchover", "to", site, GROUP) && isMirror) {
            failovers.switchedOver();
        }
    }

    /** Fails over to a site if the other site is down, as the manual requires. */
    void failOver(String site) {
        if (deployment.running(layout.nodes(Layout.otherSite(site))).isEmpty()) {
            command("failover", "to", site, GROUP);
        }
    }

    boolean hasFailedOver() {
        return hasFailedOver;
    }

    /** Sets whether a failover is the first action to try when mirroring is blocked. */
    void preferFailover(boolean isPreferred) {
        mayFailOverToBlockedMirror = isPreferred;
    }

    private boolean command(String command, String option, String site, String group) {
        if (group.equals(GROUP) && command.equals("failover")) {
            hasFailedOver = true;
            failovers.beforeFailover(site);
        } else if (group.equals(GROUP) && command.equals("reseed")) {
            failovers.acceptLoss();
        }
        Map<String, String> body = Map.of(option, site, "group", group);
        ledger.siteCommand();
        try {
            JsonNode _ = deployment.api(site).post("/dr/" + command, body);
            transcript.note("operator at " + site + ": /dr/" + command + " " + body);
            return true;
        } catch (NodeApi.Refused e) {
            transcript.note("operator at " + site + " is refused: " + e.getMessage());
            return false;
        } finally {
            ledger.siteCommand();
        }
    }

    /** Takes the next action that the sites' status asks for. */
    void recover(boolean isWritable) throws Exception {
        if (changes.recover()) {
            return;
        }
        JsonNode link = linkStatus("b");
        String reported = link.path("detail").asText() + changes.get("b", "/dr/gaps");
        if (reported.contains("waystation cluster finalize-upgrade")) {
            layout.sites()
                    .forEach(site -> changes.post(site, "/cluster/finalize-upgrade", Map.of()));
            return;
        }
        if (mayFailOverToBlockedMirror && link.path("detail").asText().contains("fail over")) {
            mayFailOverToBlockedMirror = false;
            for (String node : layout.nodes(link.path("primary").asText())) {
                deployment.node(node).stop();
            }
            failOver(link.path("mirror").asText());
            return;
        }
        if (link.path("failoverDetail").asText().contains("switch over and back")) {
            switchOver(link.path("mirror").asText());
            return;
        }
        for (String site : layout.sites()) {
            for (JsonNode each : links(site)) {
                Matcher advice = SITE_ADVICE.matcher(each.path("detail").asText());
                String group = each.path("group").asText();
                if (advice.find()
                        && command(advice.group(1), advice.group(2), advice.group(3), group)) {
                    return;
                }
            }
        }
        for (String site : layout.sites()) {
            if (!isWritable && command("failover", "to", site, GROUP)) {
                return;
            }
        }
    }

    /** Returns why the sites are not paired and mirroring in their configured mode. */
    Optional<String> findProblem() {
        for (String site : layout.sites()) {
            JsonNode links = links(site);
            if (links.isEmpty() || !links.valueStream().allMatch(SiteOperator::isHealthy)) {
                return Optional.of("the link at " + site + " is " + links);
            }
        }
        return changes.findProblem();
    }

    static boolean isHealthy(JsonNode link) {
        return link.path("state").asText().equals("mirroring")
                && link.path("detail").asText().isEmpty()
                && link.path("modeInForce").equals(link.path("mode"))
                && (link.path("mode").asText().equals("async")
                        || link.path("failoverLoss").asText().equals("none"));
    }

    /** Returns the primary site of the first group, or site a if it is unknown. */
    String primary() {
        return linkStatus("b").path("primary").asText().equals("b") ? "b" : "a";
    }

    private JsonNode linkStatus(String site) {
        return links(site).path(0);
    }

    private JsonNode links(String site) {
        try {
            return deployment.api(site).get("/dr");
        } catch (NodeApi.Refused e) {
            return TextNode.valueOf(e.getMessage());
        }
    }
}
