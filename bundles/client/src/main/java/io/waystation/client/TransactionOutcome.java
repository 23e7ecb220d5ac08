package io.waystation.client;

import io.waystation.wire.message.SysFlag;

/** The outcome of a local transaction. */
public enum TransactionOutcome {
    /** Deliver the message. */
    COMMIT(SysFlag.TRANSACTION_COMMIT),
    /** Discard the message. */
    ROLLBACK(SysFlag.TRANSACTION_ROLLBACK),
    /** The outcome is not known yet, so the broker checks the transaction again periodically. */
    UNKNOWN(SysFlag.TRANSACTION_NONE);

    private final int wireCode;

    TransactionOutcome(int wireCode) {
        this.wireCode = wireCode;
    }

    int wireCode() {
        return wireCode;
    }
}
