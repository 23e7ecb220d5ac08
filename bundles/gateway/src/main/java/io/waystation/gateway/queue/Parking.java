package io.waystation.gateway.queue;

import io.waystation.gateway.memory.Intake;

import java.util.HashMap;
import java.util.Map;

/**
 * Charges the memory of a connection's steps. Those of a blocked line are <em>parked</em>: they
 * move to the pool for blocked sends, so that they cannot starve clients that send elsewhere. If
 * that pool is short, a large body waits on the master's disk instead.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Parking {
    /** Half of the unfinished uploads that the master allows a connection. */
    private static final int UPLOADS_MAX = 128;

    private final Intake intake;

    /** The parked sends that were uploaded ahead of their turn. */
    private final Map<Step, Integer> early = new HashMap<>();

    private int earlyUploads;

    Parking(Intake intake) {
        this.intake = intake;
    }

    void admit(Step step) {
        step.charge(intake, false);
        step.line.unparked.add(step);
        if (step.line.isBlocked) {
            park(step.line);
        }
    }

    void park(SendLine line) {
        line.unparked.removeIf(this::tryToPark);
    }

    private boolean tryToPark(Step step) {
        if (step instanceof Send send && uploadEarly(send)) {
            return true;
        }
        boolean mayBlock = intake.mayBlock(step.memoryBytes());
        if (mayBlock) {
            step.charge(intake, true);
        }
        return mayBlock;
    }

    /** Returns the memory of a body that the master has now. */
    void noteUploaded(Send send) {
        if (!send.uploads.isEmpty()) {
            send.recharge(intake);
        }
    }

    void release(Step step) {
        step.line.unparked.remove(step);
        step.release(intake);
        Integer uploads = early.remove(step);
        earlyUploads -= uploads == null ? 0 : uploads;
    }

    /** The send counts as unconfirmed until its body has left, which bounds such bodies too. */
    private boolean uploadEarly(Send send) {
        if (send.isInFlight
                || intake.hasRoomToBlock(send.memoryBytes())
                || earlyUploads + Math.max(1, send.uploads.size()) > UPLOADS_MAX) {
            return false;
        }
        send.separateBody();
        if (send.uploads.isEmpty()) {
            return false;
        }
        early.put(send, send.uploads.size());
        earlyUploads += send.uploads.size();
        send.uploads
                .write()
                .thenRun(() -> {
                    if (early.containsKey(send)) {
                        send.charge(intake, true);
                    }
                });
        return true;
    }
}
