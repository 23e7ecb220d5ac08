package io.waystation.management.recovery.restore;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.Status;
import io.waystation.spi.text.Text;

import java.util.Map;
import java.util.Optional;

/**
 * The state of the latest restore in the shared key-values. Its phase changes only by
 * compare-and-set, so all nodes agree on whether the restore is final. Immutable.
 *
 * @param number counts the restores; a higher one proves that this one has ended
 * @param id the id of the restore, and of the cluster that it creates
 * @param coordinator the node that sends the orders
 */
record RestoreRecord(
        long number,
        String id,
        RestoreStatus.Phase phase,
        String backup,
        long untilMs,
        String who,
        String from,
        String coordinator,
        long startedMs) {
    private static final String KEY = DocumentType.RESTORE_STATE.key();
    private static final String FAILURE_KEY = DocumentType.RESTORE_FAILURE.key();

    /** The field of the stored record that has the failure's codes, if they fit. */
    private static final String CODES = "failureCodes";

    private static final int BACKUP_CHARS_MAX = 200;
    private static final RestoreRecord NONE =
            new RestoreRecord(0, "", RestoreStatus.Phase.NONE, "", 0, "", "", "", 0);

    RestoreRecord {
        backup = abbreviate(backup, BACKUP_CHARS_MAX);
    }

    static RestoreRecord in(KeyValues shared) {
        String text = shared.values().get(KEY);
        try {
            return text == null ? NONE : LENIENT.readValue(text, RestoreRecord.class);
        } catch (JsonProcessingException e) {
            throw Reason.FAILED
                    .because(
                            "RESTORE_STATE_UNREADABLE",
                            "The state of the last restore is unreadable")
                    .causedBy(e);
        }
    }

    static Text failureIn(KeyValues shared) {
        String english = shared.values().getOrDefault(FAILURE_KEY, "");
        try {
            return Text.decode(
                    english,
                    LENIENT.readTree(shared.values().getOrDefault(KEY, "")).path(CODES).asText());
        } catch (JsonProcessingException unreadable) {
            return Text.plain(english);
        }
    }

    /** Returns the key-value changes that store this record with a phase. */
    Map<String, String> toChange(RestoreStatus.Phase next, Text failure) {
        RestoreRecord changed =
                new RestoreRecord(
                        number, id, next, backup, untilMs, who, from, coordinator, startedMs);
        ObjectNode stored = LENIENT.valueToTree(changed);
        stored.put(CODES, failure.codes());
        if (failure.isPlain()
                || stored.toString().length() > DocumentType.RESTORE_STATE.charsMax()) {
            stored.remove(CODES);
        }
        return Map.of(
                KEY,
                stored.toString(),
                FAILURE_KEY,
                abbreviate(failure.toString(), DocumentType.RESTORE_FAILURE.charsMax()));
    }

    Optional<Operation> asOperation(Text failure) {
        Status status =
                switch (phase) {
                    case NONE -> null;
                    case STARTING, STAGING ->
                            Status.running(
                                    Text.of(
                                            "RESTORE_STEP_STAGING",
                                            "The nodes copy and verify the backup"));
                    case DECIDED, RESTARTED ->
                            Status.running(
                                    Text.of(
                                            "RESTORE_STEP_SWITCHING",
                                            "The nodes restart on the restored data"));
                    case DONE -> Status.DONE;
                    case FAILED -> Status.failed(failure);
                    case CANCELLED -> Status.cancelled(Text.EMPTY);
                };
        return Optional.ofNullable(status)
                .map(known ->
                        Operation.observed(
                                "restore-" + number,
                                OperationType.RESTORE,
                                backup,
                                who,
                                startedMs,
                                known));
    }

    private static String abbreviate(String text, int charsMax) {
        return text.length() <= charsMax ? text : text.substring(0, charsMax - 1) + "…";
    }
}
