package io.waystation.management.cluster.config;

import io.waystation.controller.GroupRecord;
import io.waystation.internal.replication.ZonePolicy;
import io.waystation.internal.route.FloatingAddress;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.spi.replication.GroupOptions.BelowMinimum;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Describes the effects of changing a broker group's zone policy, floating address (virtual IP) or
 * published address. These options have no default in the node settings.
 */
final class FailoverEffects {
    private static final Set<String> OPTIONS =
            Set.of(
                    ZonePolicy.MIN_ZONES,
                    ZonePolicy.BELOW_MIN_ZONES,
                    FloatingAddress.OPTION,
                    PublishedAddress.OPTION,
                    PublishedAddress.EXTERNAL_OPTION);

    private FailoverEffects() {}

    static boolean covers(String option) {
        return OPTIONS.contains(option) || option.startsWith(ZonePolicy.ZONE_PREFIX);
    }

    static List<String> of(GroupRecord group, Map<String, String> desired) {
        List<String> effects = new ArrayList<>();
        String zones = describe(ZonePolicy.of(desired));
        if (!zones.equals(describe(ZonePolicy.of(group.options())))) {
            effects.add("Group %s: %s".formatted(group.group(), zones));
        }
        Optional<FloatingAddress> before = FloatingAddress.of(group.options());
        Optional<FloatingAddress> after = FloatingAddress.of(desired);
        if (!after.equals(before)) {
            effects.add(
                    "Group %s: clients connect to %s%s"
                            .formatted(
                                    group.group(),
                                    after.map(FloatingAddress::host)
                                            .orElse("the master's own address"),
                                    before.isPresent()
                                            ? "; RocketMQ clients fail until they refresh their"
                                                    + " routes"
                                            : ""));
        }
        PublishedAddress old = PublishedAddress.of(group.options());
        PublishedAddress next = PublishedAddress.of(desired);
        if (!next.internal().equals(old.internal())) {
            effects.add(describe(group, "applications", old.internal(), next.internal()));
        }
        if (!next.external().equals(old.external())) {
            effects.add(describe(group, "external applications", old.external(), next.external()));
        }
        return effects;
    }

    private static String describe(GroupRecord group, String clients, String before, String after) {
        return "Group %s: %s connect to %s%s"
                .formatted(
                        group.group(),
                        clients,
                        after.isEmpty()
                                ? "the master's own address"
                                : after + " once a probe has succeeded",
                        before.isEmpty()
                                ? ""
                                : "; keep "
                                        + before
                                        + " running for a minute, until they have refreshed their"
                                        + " routes");
    }

    private static String describe(ZonePolicy policy) {
        if (policy.minZones() == 1) {
            return "an acknowledged message may be in one zone only";
        }
        return "sync and raft acknowledge a message when %d zones store it; with fewer in sync, writes %s"
                .formatted(
                        policy.minZones(),
                        policy.belowMinZones() == BelowMinimum.REFUSE ? "are refused" : "continue");
    }
}
