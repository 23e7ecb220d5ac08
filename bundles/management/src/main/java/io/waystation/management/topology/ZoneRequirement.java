package io.waystation.management.topology;

import io.waystation.controller.GroupRecord;
import io.waystation.spi.route.ClientZones;

import java.util.Optional;
import java.util.stream.Stream;

/** Checks a planned placement against a group's {@code minZones}. */
final class ZoneRequirement {
    private ZoneRequirement() {}

    static Optional<String> violation(GroupRecord group, Stream<String> replicaZones) {
        int minZones = Integer.parseInt(group.options().getOrDefault("minZones", "0"));
        return replicaZones.map(ClientZones::canonical).distinct().count() < minZones
                ? Optional.of(
                        "Broker group %s would span fewer zones than minZones=%d"
                                .formatted(group.group(), minZones))
                : Optional.empty();
    }
}
