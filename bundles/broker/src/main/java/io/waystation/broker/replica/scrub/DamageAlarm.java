package io.waystation.broker.replica.scrub;

import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StoreDamage;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarms;

/** Keeps the {@code REPLICA_DAMAGED} alarm raised while a store reports damage. Not thread-safe. */
public final class DamageAlarm {
    private static final String REPLICATED =
            "It is rebuilt as soon as minInSync other replicas are in sync and one of them is"
                    + " healthy; until then, start or add replicas. If no healthy replica exists,"
                    + " run 'waystation backup restore'.";
    private static final String STANDALONE =
            "The rest is still served. The group has no other replica: to recover the damaged"
                    + " part, run 'waystation backup restore'.";

    private final NodeId node;
    private final GroupStore store;
    private final ReplicaAlarms alarms;
    private final String remedy;
    private boolean isRaised;

    /**
     * Creates the alarm in the cleared state.
     *
     * @param isStandalone whether the group has no other replica
     */
    public DamageAlarm(NodeId node, GroupStore store, ReplicaAlarms alarms, boolean isStandalone) {
        this.node = node;
        this.store = store;
        this.alarms = alarms;
        this.remedy = isStandalone ? STANDALONE : REPLICATED;
    }

    /** Raises or clears the alarm. Does not block; call it periodically. */
    public void update() {
        StoreDamage damage = store.damage().orElse(null);
        if (damage != null && !isRaised) {
            alarms.raise(ScrubTarget.alarm(node, damage.problem() + ". Check the disk. " + remedy));
        } else if (damage == null && isRaised) {
            alarms.clear(ScrubTarget.ALARM, node.value());
        }
        isRaised = damage != null;
    }
}
