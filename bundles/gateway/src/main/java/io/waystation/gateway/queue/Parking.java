package io.waystation.gateway.queue;

import io.waystation.gateway.memory.Intake;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Charges the memory of a connection's steps. Those of a blocked line are <em>parked</em>: they
 * move to the pool for blocked sends, so that they cannot starve clients that send elsewhere.
 * Beyond the connection's share of that pool, a large body waits on the master's disk instead.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class Parking {
    /** Half of the unfinished uploads that the master allows a connection. */
    private static final int UPLOADS_MAX = 128;

    private static final long UPLOADED_BYTES_MAX = 1 << 30;

    private final Intake intake;
    private final Executor loop;

    /** The parked sends whose bodies wait at the master. */
    private final Set<Send> setAside = new HashSet<>();

    private int uploads;
    private long uploadedBytes;

    Parking(Intake intake, Executor loop) {
        this.loop = loop;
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
        if (step instanceof Send send && trySetAside(send)) {
            return true;
        }
        boolean mayBlock = intake.mayBlock(step.memoryBytes());
        if (mayBlock) {
            step.charge(intake, true);
        }
        return mayBlock;
    }

    /** Returns the memory of a body that only the master has now. */
    void noteUploaded(Send send) {
        if (!send.uploads.isEmpty()) {
            send.recharge(intake);
        }
    }

    void release(Step step) {
        step.line.unparked.remove(step);
        step.release(intake);
        if (step instanceof Send send && setAside.remove(send)) {
            count(send, -1);
        }
    }

    /** The send counts as unconfirmed until its body has left, which bounds such bodies too. */
    private boolean trySetAside(Send send) {
        if (send.attemptLink != null
                || intake.hasRoomToBlock(send.memoryBytes())
                || uploads + Math.max(1, send.uploads.size()) > UPLOADS_MAX
                || uploadedBytes >= UPLOADED_BYTES_MAX
                || !send.setAside()) {
            return false;
        }
        setAside.add(send);
        count(send, 1);
        send.upload(send.link())
                .whenCompleteAsync((_, thrown) -> onUploaded(send, thrown == null), loop);
        return true;
    }

    /** After a failure, such as a full disk, the next parking of the line tries again. */
    private void onUploaded(Send send, boolean hasSucceeded) {
        if (hasSucceeded && setAside.contains(send)) {
            send.charge(intake, true);
        } else if (setAside.remove(send)) {
            count(send, -1);
            send.line.unparked.add(send);
        }
    }

    private void count(Send send, int sign) {
        uploads += sign * send.uploads.size();
        uploadedBytes += sign * send.uploads.bytes();
    }
}
