package io.waystation.simulation.accident;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.simulation.embedded.EmbeddedNode;
import io.waystation.simulation.embedded.NodeApi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The part of the {@link SimulatedOperator} that changes, separates and pairs the sites. It reads a
 * node's stored state only to time an accident.
 */
final class SiteChangeOperator implements AutoCloseable {
    private static final Pattern STEP = Pattern.compile("\"step\":(\\d+)");
    private static final int STEP_DONE = 100;
    private static final Duration STEP_POLL = Duration.ofMillis(1);

    /** How long the scenario waits for a change to reach a step. It may have been refused. */
    private static final Duration STEP_LIMIT = Duration.ofSeconds(15);

    /** How long the operator lets a site notice that the other site and the witness are down. */
    private static final Duration NOTICE_LIMIT = Duration.ofSeconds(15);

    private static final Pattern DIFFERENCE =
            Pattern.compile("(dr\\.\\S+) is '([^']*)' at site \\w+, but");

    private final Deployment deployment;
    private final Layout layout;
    private final MessageLedger ledger;
    private final LosslessFailovers failovers;
    private final Transcript transcript;
    private final List<FutureTask<?>> requests = new ArrayList<>();

    /** The nodes that were started to become the witness, by link address. */
    private final Map<String, String> witnesses = new HashMap<>();

    private String mode = "";
    private boolean hasDroppedWitness;

    SiteChangeOperator(
            Deployment deployment,
            MessageLedger ledger,
            LosslessFailovers failovers,
            Transcript transcript) {
        this.deployment = deployment;
        this.layout = deployment.layout;
        this.ledger = ledger;
        this.failovers = failovers;
        this.transcript = transcript;
    }

    /** Returns the step of the change in progress. */
    static OptionalInt stepOf(SiteConfiguration stored) {
        Matcher step = STEP.matcher(stored.progress().getOrDefault("CHANGE", ""));
        return step.find() && Integer.parseInt(step.group(1)) != STEP_DONE
                ? OptionalInt.of(Integer.parseInt(step.group(1)))
                : OptionalInt.empty();
    }

    boolean hasDroppedWitness() {
        return hasDroppedWitness;
    }

    void set(String site, Map<String, String> values) {
        Optional<JsonNode> result = post(site, "/dr/settings", Map.of("values", values));
        if (values.containsKey("mode")) {
            mode = values.get("mode");
            failovers.setSync(
                    mode.equals("sync")
                            && result.filter(done -> done.path("waitingFor").asText().isEmpty())
                                    .isPresent());
        }
    }

    /** Begins a change, and returns once it has reached the given step or has ended. */
    void begin(String site, String what, int step) throws Exception {
        Callable<?> request =
                switch (what) {
                    case "key" -> () -> post(site, "/dr/rotate-key", Map.of());
                    case "group" -> () -> post(site, "/broker-groups/g2/create", Map.of());
                    case "unpair" -> {
                        hasDroppedWitness = true;
                        failovers.setSync(false);
                        yield () -> post(site, "/dr/unpair", Map.of());
                    }
                    case "no-witness" -> {
                        hasDroppedWitness = true;
                        yield () -> setWitness(site, "");
                    }
                    default -> {
                        String address = deployment.addWitness(what);
                        witnesses.put(address, what);
                        Optional<JsonNode> result = setWitness(site, address);
                        yield () -> step > 0 && result.isPresent() && join(what, result.get());
                    }
                };
        FutureTask<?> task = new FutureTask<>(request);
        requests.add(task);
        Thread.ofPlatform().daemon().start(task);
        EmbeddedNode node = deployment.node(layout.nodes(site).getFirst());
        Deadline deadline = Deadline.after(STEP_LIMIT);
        while (node.isRunning() && !deadline.hasPassed()) {
            boolean hasReturned = task.isDone();
            OptionalInt reached = stepOf(node.sites().current());
            if (reached.isPresent() ? reached.getAsInt() >= step : hasReturned) {
                transcript.note("the change is at step " + reached.orElse(STEP_DONE));
                return;
            }
            LockSupport.parkNanos(STEP_POLL.toNanos());
        }
    }

    private Optional<JsonNode> setWitness(String site, String address) {
        return post(
                site,
                "/dr/settings",
                Map.of("values", Map.of("witness", address, "failoverLoss", "accept")));
    }

    /** Kills the witnesses, and lets a site continue alone if the other site is down. */
    void continueAlone(String site) throws Exception {
        String other = Layout.otherSite(site);
        if (!deployment.running(layout.nodes(other)).isEmpty()
                || deployment.running(layout.nodes(site)).isEmpty()) {
            return;
        }
        deployment.kill(
                deployment.names().stream().filter(n -> n.startsWith(Layout.WITNESS)).toList());
        Deadline.after(NOTICE_LIMIT)
                .await(() -> !get(site, "/dr/continue-alone").toString().contains("responds"));
        hasDroppedWitness = true;
        failovers.beforeFailover(site);
        ledger.siteCommand();
        post(site, "/dr/continue-alone", Map.of("lostSite", other));
        ledger.siteCommand();
    }

    /** Pairs unpaired sites. The one that last acknowledged a send becomes the primary. */
    void pair() throws Exception {
        if (layout.sites().stream().anyMatch(site -> state(site).equals("PAIRED"))
                || deployment.running(layout.brokers()).size() < layout.brokers().size()) {
            return;
        }
        String primary = ledger.lastSite();
        String mirror = Layout.otherSite(primary);
        Map<String, String> body = Map.of("site", primary, "mirror", mirror, "mode", mode);
        Optional<JsonNode> token = administer(layout.nodes(primary).getFirst(), "/dr/pair", body);
        if (token.isPresent() && join(layout.nodes(mirror).getFirst(), token.get())) {
            for (String site : layout.sites()) {
                deployment.routeThroughRelays(site);
            }
        }
    }

    private boolean join(String node, JsonNode token) throws IOException {
        boolean isWitness = node.startsWith(Layout.WITNESS);
        Map<String, ?> body = Map.of("token", token.path("token").asText(), "asWitness", isWitness);
        return administer(node, "/dr/join", body).isPresent();
    }

    /** Returns what a change is waiting for, or what has not followed at the other site. */
    Optional<String> findProblem() {
        for (String site : layout.sites()) {
            JsonNode overview = get(site, "/dr/settings");
            if (!overview.path("state").asText().equals("PAIRED")
                    || !overview.path("waitingFor").asText().isEmpty()) {
                return Optional.of("the settings at " + site + " are " + overview);
            }
            JsonNode gaps = get(site, "/dr/gaps");
            if (!gaps.isArray() || !gaps.isEmpty()) {
                return Optional.of("the gaps at " + site + " are " + gaps);
            }
        }
        return Optional.empty();
    }

    /** Does what an unfinished change asks for, and returns whether there was anything to do. */
    boolean recover() throws Exception {
        List<String> states = layout.sites().stream().map(this::state).toList();
        if (states.contains("UNPAIRED") || states.contains("PAIRING")) {
            if (states.contains("PAIRED")) {
                String site = layout.sites().get(states.indexOf("PAIRED"));
                return post(site, "/dr/unpair", Map.of("force", true)).isPresent();
            }
            pair();
            return true;
        }
        for (String site : layout.sites()) {
            String waitingFor = get(site, "/dr/settings").path("waitingFor").asText();
            for (Map.Entry<String, String> witness : witnesses.entrySet()) {
                if (waitingFor.contains(witness.getKey() + ", where the token must be entered")) {
                    Optional<JsonNode> token =
                            administer(layout.nodes(site).getFirst(), "/dr/token", Map.of());
                    return token.isPresent() && join(witness.getValue(), token.get());
                }
            }
            Matcher gap = DIFFERENCE.matcher(get(site, "/dr/gaps").toString());
            if (gap.find()) {
                failovers.setSync(false);
                Map<String, String> values = Map.of(gap.group(1), gap.group(2));
                return post(site, "/dr/settings", Map.of("values", values)).isPresent();
            }
        }
        return false;
    }

    private String state(String site) {
        return get(site, "/dr/settings").path("state").asText();
    }

    JsonNode get(String site, String path) {
        try {
            return deployment.api(site).get(path);
        } catch (NodeApi.Refused e) {
            return TextNode.valueOf(e.getMessage());
        }
    }

    /** Runs a command at a site, and returns its result unless it is refused. */
    Optional<JsonNode> post(String site, String path, Map<String, ?> body) {
        try {
            JsonNode result = deployment.api(site).post(path, body);
            transcript.note(
                    "operator at %s: %s %s %s"
                            .formatted(site, path, body, result.path("waitingFor").asText()));
            return Optional.of(result);
        } catch (NodeApi.Refused e) {
            transcript.note("operator at " + site + " is refused: " + e.getMessage());
            return Optional.empty();
        }
    }

    /** Runs a command as the administrator, whom it first creates if the node asks for that. */
    private Optional<JsonNode> administer(String node, String path, Map<String, ?> body)
            throws IOException {
        Path code = deployment.node(node).data().resolve("setup-code");
        try {
            NodeApi api = deployment.node(node).api();
            NodeApi administrator;
            try {
                administrator = api.asAdministrator();
            } catch (NodeApi.Refused noAccount) {
                if (!Files.exists(code)) {
                    throw noAccount;
                }
                administrator = api.setUp(Files.readString(code).strip());
            }
            JsonNode result = administrator.post(path, body);
            transcript.note("administrator at " + node + ": " + path);
            return Optional.of(result);
        } catch (NodeApi.Refused e) {
            transcript.note("administrator at " + node + " is refused: " + e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        requests.forEach(request -> request.cancel(true));
    }
}
