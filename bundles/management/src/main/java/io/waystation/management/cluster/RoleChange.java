package io.waystation.management.cluster;

import io.waystation.controller.Election;
import io.waystation.controller.Election.Times;
import io.waystation.controller.Elections;
import io.waystation.spi.NodeId;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One master change in a broker group's election history. Times are in ISO 8601, and empty if they
 * were not reported.
 *
 * @param term the term that the change started, such as {@code 0.0.2}
 * @param master the new master; empty if it was not reported
 * @param before the previous master; empty if the history does not go back that far
 * @param cause the name of a {@linkplain Election.Cause#general general} cause
 * @param reason the name of the most specific {@link Election.Cause} that was reported, or {@code
 *     REELECTED} if a lost master succeeded itself, or {@code FIRST} for the first election among
 *     replicas
 * @param agreed the number of controller voters that agreed to depose the previous master
 * @param voters the total number of voters; 0 if no vote was needed
 * @param lostAt when the previous master was last reachable, or stepped down
 * @param noticedAt when the loss was detected
 * @param electedAt when the controller elected the new master
 * @param servedAt when the new master began to accept messages
 * @param withoutServiceMs the time from {@code lostAt} to {@code servedAt}; -1 if unknown, or after
 *     the seeding of a mirror
 * @param cutOff the number of unreplicated messages that each replica truncated, as {@code
 *     node=count}
 */
public record RoleChange(
        String term,
        String master,
        String before,
        String cause,
        String reason,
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
     * Converts a broker group's election records to master changes for display.
     *
     * @param elections the elections, newest first
     */
    static List<RoleChange> of(List<Election> elections) {
        List<RoleChange> changes = new ArrayList<>();
        for (int i = 0; i < elections.size(); i++) {
            Election election = elections.get(i);
            // Under raft, the history may hold reports about terms in which nobody was elected.
            Optional<Election> previous =
                    elections.stream()
                            .skip(i + 1L)
                            .filter(each -> each.master() != null)
                            .findFirst();
            String before = previous.map(Election::master).map(NodeId::value).orElse("");
            Election.Cause cause = previous.map(election::causeAfter).orElse(election.cause());
            // A full history may have dropped earlier elections.
            boolean isFirst = i == elections.size() - 1 && elections.size() < Elections.KEPT_MAX;
            changes.add(of(election, cause, before, isFirst));
        }
        return changes;
    }

    private static RoleChange of(
            Election election, Election.Cause cause, String before, boolean isFirst) {
        Times times = election.times();
        NodeId master = election.master();
        String reason = reason(election, cause, before, isFirst);
        // A strategy that elects the master itself and does not measure the outage reports 0 ms.
        boolean isMeasured = times.elected() > 0 || times.lost() != times.served();
        // A mirror serves no clients, so seeding causes no downtime.
        boolean isKnown =
                isMeasured
                        && !reason.equals(Election.Cause.FIRST.name())
                        && times.lost() > 0
                        && times.served() > 0
                        && cause != Election.Cause.SEEDED;
        return new RoleChange(
                election.term().toString(),
                master == null ? "" : master.value(),
                before,
                cause.general().name(),
                reason,
                election.votes().agreed(),
                election.votes().total(),
                text(times.lost()),
                text(times.noticed()),
                text(times.elected()),
                text(times.served()),
                isKnown ? Math.max(0, times.served() - times.lost()) : -1,
                election.truncated().entrySet().stream()
                        .map(cut -> cut.getKey() + "=" + cut.getValue())
                        .toList());
    }

    private static String reason(
            Election election, Election.Cause cause, String before, boolean isFirst) {
        if (cause == Election.Cause.REPLICAS && isFirst) {
            return Election.Cause.FIRST.name();
        }
        NodeId master = election.master();
        boolean isOutage = cause == Election.Cause.LOST || cause == Election.Cause.REPLICAS;
        return isOutage && master != null && master.value().equals(before)
                ? "REELECTED"
                : cause.name();
    }

    private static String text(long epochMs) {
        return epochMs == 0 ? "" : Instant.ofEpochMilli(epochMs).toString();
    }
}
