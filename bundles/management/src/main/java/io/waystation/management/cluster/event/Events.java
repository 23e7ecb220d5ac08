package io.waystation.management.cluster.event;

import io.waystation.management.ActionContext;
import io.waystation.management.Endpoint;
import io.waystation.management.cluster.BrokerGroups;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.auth.ActionGuard;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the election history and the audit logs into one list of events, on behalf of one
 * operator. Thread-safe.
 */
public final class Events {
    private static final int EVENTS_MAX = 200;

    private final ActionContext context;
    private final BrokerGroups groups;
    private final AuditStore audit;
    private final ActionGuard guard;

    public Events(ActionContext context, BrokerGroups groups, AuditStore audit, ActionGuard guard) {
        this.guard = guard;
        this.context = context;
        this.groups = groups;
        this.audit = audit;
    }

    /** Returns the latest events, newest first. */
    @Endpoint(
            route = "GET /events",
            action = "SEE_BROKER_GROUPS",
            summary = "Lists the latest 200 events, such as failovers and restores")
    public List<Event> list() {
        return context.read(
                BrokerGroups.SEE_BROKER_GROUPS,
                () ->
                        Stream.concat(
                                        groups.masterChanges().stream().map(Event::of),
                                        Stream.of(Event.Kind.values()).flatMap(this::audited))
                                .distinct()
                                .sorted(Comparator.comparingLong(Event::atMs).reversed())
                                .limit(EVENTS_MAX)
                                .toList());
    }

    private Stream<Event> audited(Event.Kind kind) {
        // Alarms are frequent, and must not displace all other events.
        int max = kind == Event.Kind.ALARM_ENDED ? EVENTS_MAX / 2 : EVENTS_MAX;
        return audit.latest(kind.name(), ActionGuard.DONE, max).stream()
                .map(record -> Event.of(kind, record));
    }

    /** Copies the master changes to the audit log, before a restore replaces their history. */
    public void keepMasterChanges() {
        Set<Event> kept = audited(Event.Kind.MASTER_CHANGE).collect(Collectors.toSet());
        groups.masterChanges().stream()
                .map(Event::of)
                .sorted(Comparator.comparingLong(Event::atMs).reversed())
                .limit(EVENTS_MAX)
                .filter(event -> !kept.contains(event))
                .forEach(event ->
                        guard.record(
                                "(controller)",
                                "automatic",
                                event.kind().name(),
                                event.toChange(),
                                ActionGuard.DONE));
    }
}
