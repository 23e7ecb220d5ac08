package io.waystation.drill;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.api.ApiException;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.Patience;
import io.waystation.drill.cluster.SiteControl;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Injects and repairs faults of whole sites. For one thread. */
final class SiteFaults {
    /** Longer than the site lease, so that a wrong failover has time to happen. */
    private static final Duration HARMLESS_CUT = Duration.ofSeconds(15);

    private final LocalCluster cluster;
    private final SiteControl sites;
    private final Patience patience;
    private final Duration timeout;
    private final Set<String> lostSites = new TreeSet<>();

    /** The body size of each message in a retained store, by the store's id. */
    private final Map<String, Map<Seen, Integer>> retained = new HashMap<>();

    private String primary = "a";
    private int epoch = 1;

    SiteFaults(LocalCluster cluster, Patience patience, Duration timeout) {
        this.cluster = cluster;
        this.sites = cluster.sites();
        this.patience = patience;
        this.timeout = timeout;
    }

    String primary() {
        return primary;
    }

    /** Injects a fault at the primary site. If the role must move, returns when it has. */
    void begin(Fault fault) {
        switch (fault) {
            case LINK_CUT -> sites.cutLink();
            case WITNESS_CUT -> sites.cutWitness(primary);
            case SITE_KILL -> cluster.killAll(sites.nodes(primary));
            case SITE_CUT -> {
                sites.cutLink();
                sites.cutWitness(primary);
            }
            case SWITCHOVER ->
                    retry(
                            () -> {
                                sites.switchOver(SiteControl.other(primary));
                                return "";
                            });
            default -> throw new IllegalArgumentException(fault.word() + " is not a site fault");
        }
        if (fault == Fault.SITE_KILL || fault == Fault.SITE_CUT) {
            lostSites.add(primary);
        }
        if (movesPrimary(fault)) {
            primary = SiteControl.other(primary);
            epoch++;
            awaitEpoch();
        }
    }

    /**
     * Repairs the fault and waits until the link works; fails if an unexpected failover happened.
     */
    void end(Fault fault) {
        if (!movesPrimary(fault)) {
            patience.let(HARMLESS_CUT);
        }
        sites.heal();
        cluster.start(timeout);
        awaitEpoch();
    }

    /** Returns the messages of a topic that the lost sites have quarantined. */
    Set<Seen> quarantined(String topic) {
        Set<Seen> found = new HashSet<>();
        for (String site : lostSites) {
            sites.visitQuarantine(
                    site,
                    (entry, message) -> {
                        if (message.path("topic").asText().equals(topic)) {
                            found.add(note(entry, message));
                        }
                    });
        }
        return found;
    }

    private Seen note(JsonNode entry, JsonNode message) {
        byte[] body = Base64.getDecoder().decode(message.path("body").asText());
        Seen seen =
                new Seen(
                        Label.ofBody(new String(body, StandardCharsets.UTF_8)),
                        new Place(
                                entry.path("group").asText(),
                                message.path("queue").asInt(),
                                message.path("offset").asLong()),
                        0);
        if (!SiteControl.isTail(entry)) {
            retained.computeIfAbsent(entry.path("id").asText(), _ -> new HashMap<>())
                    .put(seen, body.length);
        }
        return seen;
    }

    /**
     * Describes each failover that lost more of a group's log than the recovery-point limit. Call
     * it after {@link #quarantined}.
     *
     * @param stored the messages that the groups have at the end
     */
    List<String> lossesAbove(long limit, List<Seen> stored) {
        Map<String, Long> losses = new TreeMap<>();
        lostSites.forEach(site -> losses.putAll(sites.quarantinedBytes(site)));
        retained.forEach((id, bodies) -> losses.put(id, lostBytes(bodies, stored)));
        patience.say("bytes lost, by quarantine entry: " + losses);
        return aboveLimit(losses, limit);
    }

    /** A retained store also holds what was mirrored, so its size is not the loss. */
    static long lostBytes(Map<Seen, Integer> bodyBytes, List<Seen> stored) {
        return HistoryChecker.absentFrom(stored, bodyBytes.keySet()).stream()
                .mapToLong(seen -> bodyBytes.getOrDefault(seen, 0))
                .sum();
    }

    static List<String> aboveLimit(Map<String, Long> losses, long limit) {
        return losses.entrySet().stream()
                .filter(loss -> loss.getValue() > limit)
                .map(
                        loss ->
                                "%s has %d bytes; the limit is %d"
                                        .formatted(loss.getKey(), loss.getValue(), limit))
                .toList();
    }

    private static boolean movesPrimary(Fault fault) {
        return fault != Fault.LINK_CUT && fault != Fault.WITNESS_CUT;
    }

    private void awaitEpoch() {
        String expected = primary + " " + epoch;
        retry(
                () -> {
                    List<String> actual = sites.epochs(primary);
                    return Set.copyOf(actual).equals(Set.of(expected))
                            ? ""
                            : "primary site and epoch are " + actual + ", not " + expected;
                });
    }

    private void retry(Supplier<String> problem) {
        patience.await(
                timeout,
                () -> {
                    try {
                        return problem.get();
                    } catch (ApiException e) {
                        return String.valueOf(e.getMessage());
                    }
                });
    }
}
