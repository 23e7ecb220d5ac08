package io.waystation.client;

/** The result of a transactional send. Immutable. */
public final class TransactionReceipt {

    private final SendReceipt message;
    private final TransactionOutcome outcome;
    private final boolean confirmed;

    TransactionReceipt(SendReceipt message, TransactionOutcome outcome, boolean confirmed) {
        this.message = message;
        this.outcome = outcome;
        this.confirmed = confirmed;
    }

    /**
     * Returns the receipt of the half message. Once committed, the message gets an offset that
     * differs from the one in this receipt.
     */
    public SendReceipt message() {
        return message;
    }

    /**
     * Returns the local transaction's outcome, which is {@link TransactionOutcome#UNKNOWN} if the
     * listener threw an exception.
     */
    public TransactionOutcome outcome() {
        return outcome;
    }

    /**
     * Returns whether the broker confirmed the outcome. If the outcome did not reach the broker,
     * {@link TransactionListener#check} is called later.
     */
    public boolean confirmed() {
        return confirmed;
    }

    @Override
    public String toString() {
        return outcome + (confirmed ? " " : ", not confirmed, of ") + message;
    }
}
