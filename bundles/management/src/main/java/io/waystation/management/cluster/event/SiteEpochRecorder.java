package io.waystation.management.cluster.event;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.internal.site.SiteEpoch;
import io.waystation.management.Change;
import io.waystation.management.core.audit.AuditRecord;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.auth.ActionGuard;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Audits each change of a group's primary site when this site learns of it. The command alone does
 * not suffice: it is audited at only one site, and an automatic failover has none. Not thread-safe.
 */
final class SiteEpochRecorder {
    /** The action for an epoch whose start this site has not witnessed. It is no event. */
    private static final String FIRST_SEEN = "SITE_PRIMARY";

    private static final int RECORDS_MAX = 1_000;

    private final AuditStore audit;
    private final ActionGuard guard;
    private final Map<String, SiteEpoch> recorded = new HashMap<>();

    SiteEpochRecorder(AuditStore audit, ActionGuard guard) {
        this.audit = audit;
        this.guard = guard;
    }

    static String primaryIn(AuditRecord record) {
        return record.after().split(" ", 2)[0];
    }

    void poll(DisasterRecovery link) {
        for (DisasterRecovery.LinkState state : link.lastStatus()) {
            String group = state.group().value();
            SiteEpoch epoch = link.epoch(state.group());
            if (epoch.isLinked() && !epoch.equals(recorded.get(group))) {
                record(group, epoch);
                recorded.put(group, epoch);
            }
        }
    }

    private void record(String group, SiteEpoch epoch) {
        String after =
                "%s epoch=%d log=%x".formatted(epoch.primary(), epoch.number(), epoch.logId());
        List<AuditRecord> earlier =
                Stream.of(
                                FIRST_SEEN,
                                Event.Kind.SITE_FAILOVER.name(),
                                Event.Kind.SITE_SWITCHOVER.name())
                        .flatMap(action ->
                                audit.latest(action, ActionGuard.DONE, RECORDS_MAX).stream())
                        .filter(record -> record.target().equals(group))
                        .toList();
        if (earlier.stream().anyMatch(record -> record.after().equals(after))) {
            return;
        }
        String before =
                earlier.stream()
                        .max(Comparator.comparingLong(AuditRecord::atMs))
                        .map(SiteEpochRecorder::primaryIn)
                        .orElse(recorded.getOrDefault(group, SiteEpoch.NONE).primary());
        Event.Kind kind =
                epoch.forkPosition() < epoch.position()
                        ? Event.Kind.SITE_FAILOVER
                        : Event.Kind.SITE_SWITCHOVER;
        boolean isChange =
                !before.isEmpty() && !before.equals(epoch.primary()) && epoch.number() > 1;
        guard.record(
                "(DR link)",
                "automatic",
                isChange ? kind.name() : FIRST_SEEN,
                new Change(group, before, after),
                ActionGuard.DONE);
    }
}
