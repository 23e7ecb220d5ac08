package io.waystation.management.lifecycle.topology;

import io.waystation.controller.GroupRecord;
import io.waystation.internal.route.ClientZones;
import io.waystation.spi.text.Text;

import java.util.Optional;
import java.util.stream.Stream;

/** Checks a planned placement against a group's {@code minZones}. */
final class ZoneRequirement {
    private ZoneRequirement() {}

    static Optional<Text> violation(GroupRecord group, Stream<String> replicaZones) {
        int minZones = Integer.parseInt(group.options().getOrDefault("minZones", "0"));
        return replicaZones.map(ClientZones::canonical).distinct().count() < minZones
                ? Optional.of(
                        Text.of(
                                        "BELOW_MIN_ZONES",
                                        "Broker group {0} would span fewer zones than minZones={1}",
                                        group.group(),
                                        minZones)
                                .at("zone"))
                : Optional.empty();
    }
}
