package io.waystation.management.core.connect;

import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.status.ReplicaStatistics;
import io.waystation.management.core.connect.Replica.State;
import io.waystation.spi.Term;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The status that a replica has reported, together with the replica's address. Immutable.
 *
 * @param isRelayed whether its node supplied the status, because its client port did not respond
 */
public record ReplicaFacts(String address, BrokerStatus status, boolean isRelayed) {

    /** The status of a replica that does not respond. */
    public static final ReplicaFacts NONE = new ReplicaFacts("", BrokerStatus.NONE);

    /** Creates an instance from the status that the replica's client port has supplied. */
    public ReplicaFacts(String address, BrokerStatus status) {
        this(address, status, false);
    }

    public String node() {
        return status.node();
    }

    public String zone() {
        return status.zone();
    }

    String strategy() {
        return status.strategy();
    }

    int minInSync() {
        return status.minInSync();
    }

    String master() {
        return status.master();
    }

    public State state() {
        String role = status.role().toUpperCase(Locale.ROOT);
        return Stream.of(State.values())
                .filter(state -> state.name().equals(role))
                .findFirst()
                .orElse(State.SILENT);
    }

    public Term term() {
        return status.term();
    }

    List<String> inSync() {
        return status.inSync();
    }

    /** Returns whether the replica has detected that its own log differs from the group's. */
    boolean isDiverged() {
        return alarms().stream()
                .anyMatch(alarm ->
                        alarm.kind().equals("REPLICA_DIVERGED") && alarm.subject().equals(node()));
    }

    long committed() {
        return status.committed();
    }

    public long appended() {
        return status.appended();
    }

    /**
     * Returns the number of bytes written to the log: its end position minus the gaps, which are
     * position ranges that hold no data.
     */
    public long logged() {
        return appended() - status.gapBytes();
    }

    public ReplicaStatistics statistics() {
        return status.statistics();
    }

    public List<ReplicaAlarm> alarms() {
        return status.alarms();
    }
}
