package io.waystation.nameserver;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the routes that would mislead external clients. Stateless. */
final class ExternalRoutes {
    private ExternalRoutes() {}

    /** Returns an alarm if a replica lacks an external address, or has that of another one. */
    static Optional<ReplicaAlarm> alarm(RouteTable table) {
        List<String> problems = new ArrayList<>();
        Map<String, String> owners = new HashMap<>();
        for (GroupRoute group : table.groups().values()) {
            for (BrokerRoute route : group.reachable()) {
                String replica = route.group() + "@" + route.address();
                String external = group.externalAddress(route);
                String other = owners.putIfAbsent(external, replica);
                if (external.isEmpty()) {
                    problems.add(replica + " has no external address");
                } else if (other != null) {
                    problems.add(
                            "%s and %s share the external address %s"
                                    .formatted(other, replica, external));
                }
            }
        }
        return problems.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ReplicaAlarm(
                                "EXTERNAL_ADDRESS",
                                "",
                                problems.size(),
                                String.join("; ", problems)));
    }
}
