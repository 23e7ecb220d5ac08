package io.waystation.management.monitoring.alert;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.StoredDocument;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Keeps silences, acknowledgements and planned restarts in the cluster's store. Thread-safe. */
public final class HandlingStore {
    /** Long enough for a restarted node to observe its alarms again. */
    static final long ABSENCE_MS_MIN = 45_000;

    private static final Logger LOG = LoggerFactory.getLogger(HandlingStore.class);
    private static final StoredDocument<AlarmHandling> STORED =
            new StoredDocument<>(DocumentType.ALARM_HANDLING, AlarmHandling.class);

    private final KeyValueCache store;
    private final InstantSource clock;

    /** Accessed only by the polling thread. */
    private final Map<Alarm.Cause, Long> absentSinceMs = new HashMap<>();

    HandlingStore(KeyValueCache store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
    }

    /** Returns this node's copy, without the expired silences. Does not block. */
    AlarmHandling current() {
        return in(store.current());
    }

    private AlarmHandling in(KeyValues documents) {
        return STORED.read(documents)
                .orElse(AlarmHandling.NONE)
                .withoutSilences(silence -> silence.untilMs() <= clock.millis());
    }

    void change(UnaryOperator<AlarmHandling> work) {
        store.change(documents -> STORED.changes(work.apply(in(documents))));
    }

    /** Records that a node is about to restart. A failure must not prevent the restart. */
    public void planRestart(String node, String user) {
        if (!AlarmReceiver.isAnyIn(store.view().stored())) {
            return;
        }
        try {
            change(handling -> handling.withRestart(node, user, clock.millis()));
        } catch (ManagementException e) {
            LOG.warn(
                    "The restart of node {} will be notified as a failure: {}",
                    node,
                    e.getMessage());
        }
    }

    /**
     * Removes the acknowledgements of occurrences that have ended, so that a recurrence is new.
     *
     * @param isOnDuty whether this is the node that writes the change
     */
    void forgetEnded(AlarmBoard board, boolean isOnDuty) {
        long nowMs = clock.millis();
        Predicate<Alarm> mayHold = board.mayHold();
        Set<Alarm.Cause> ended =
                current().acknowledgements().stream()
                        .flatMap(each -> each.causes().stream())
                        .filter(cause -> !mayHold.test(Alarm.from(cause, 0, 0, "")))
                        .collect(Collectors.toCollection(HashSet::new));
        absentSinceMs.keySet().retainAll(ended);
        ended.removeIf(
                cause -> nowMs - absentSinceMs.computeIfAbsent(cause, _ -> nowMs) < ABSENCE_MS_MIN);
        if (!isOnDuty || ended.isEmpty()) {
            return;
        }
        try {
            change(now ->
                    now.withAcknowledgements(
                            now.acknowledgements().stream().map(each -> each.without(ended))));
        } catch (ManagementException e) {
            LOG.debug("Failed to remove acknowledgements; will retry: {}", e.getMessage());
        }
    }
}
