package io.waystation.bridge.transfer;

import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.Arrays;
import java.util.List;

/**
 * Finds a message that makes the remote broker drop the connection, as some do for an oversized
 * frame. It outlives the connections of its lane. Thread-safe.
 */
final class ConnectionLosses {
    static final int LOSSES_MAX = 3;

    private int singlesLeft;
    private byte[] suspect = {};
    private int losses;

    /** Returns the size limit of the next batch. The messages of a lost one are sent singly. */
    synchronized int nextBatchMax() {
        if (singlesLeft == 0) {
            return Lane.BATCH_MESSAGES_MAX;
        }
        singlesLeft--;
        return 1;
    }

    synchronized void lostDuring(List<JmsFields> batch) {
        singlesLeft = Math.max(singlesLeft, batch.size());
        if (batch.size() == 1) {
            losses = isSuspect(batch.getFirst()) ? losses + 1 : 1;
            suspect = batch.getFirst().get(JmsField.MESSAGE);
        }
    }

    synchronized boolean areCausedBy(JmsFields delivery) {
        return losses >= LOSSES_MAX && isSuspect(delivery);
    }

    private boolean isSuspect(JmsFields delivery) {
        return Arrays.equals(suspect, delivery.get(JmsField.MESSAGE));
    }
}
