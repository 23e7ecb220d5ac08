package io.waystation.management.cluster;

import io.waystation.controller.Election;
import io.waystation.controller.Election.Times;
import io.waystation.spi.NodeId;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * How a broker group came to a master: one line of its history. Times are ISO 8601, empty where
 * nobody has told.
 *
 * @param term that began with it, such as {@code 0.0.2}
 * @param master from then on; empty where it has not told
 * @param before the master before, as far as the history goes back
 * @param cause name of an {@link Election.Cause}
 * @param agreed voters of the controller that agreed to end the mastership before
 * @param voters how many there were; 0: nobody had to be asked
 * @param lostAt when the master before was last heard of, or gave up
 * @param noticedAt when that was known
 * @param electedAt when the controller had decided
 * @param servedAt when the new master took messages
 * @param withoutServiceMs from {@code lostAt} to {@code servedAt}; -1: nobody knows
 * @param cutOff messages that replicas had alone and had to cut off, {@code node=count} each
 */
public record RoleChange(
        String term,
        String master,
        String before,
        String cause,
        int agreed,
        int voters,
        String lostAt,
        String noticedAt,
        String electedAt,
        String servedAt,
        long withoutServiceMs,
        List<String> cutOff) {

    public RoleChange {
        cutOff = List.copyOf(cutOff);
    }

    /**
     * @param elections the newest first
     */
    static List<RoleChange> of(List<Election> elections) {
        List<RoleChange> changes = new ArrayList<>();
        for (int i = 0; i < elections.size(); i++) {
            NodeId before = i + 1 < elections.size() ? elections.get(i + 1).master() : null;
            changes.add(of(elections.get(i), before == null ? "" : before.value()));
        }
        return changes;
    }

    private static RoleChange of(Election election, String before) {
        Times times = election.times();
        NodeId master = election.master();
        boolean isKnown = times.lost() > 0 && times.served() > 0;
        return new RoleChange(
                election.term().toString(),
                master == null ? "" : master.value(),
                before,
                election.cause().name(),
                election.votes().agreed(),
                election.votes().of(),
                text(times.lost()),
                text(times.noticed()),
                text(times.elected()),
                text(times.served()),
                isKnown ? Math.max(0, times.served() - times.lost()) : -1,
                election.cutOff().entrySet().stream()
                        .map(cut -> cut.getKey() + "=" + cut.getValue())
                        .toList());
    }

    private static String text(long epochMs) {
        return epochMs == 0 ? "" : Instant.ofEpochMilli(epochMs).toString();
    }
}
