package io.waystation.system.client;

/**
 * A producer of transactions. Calls throw {@link ClientFailure} when the client's own call throws.
 */
public interface TransactionProducer extends AutoCloseable {

    /** Sends a half message and, when it is stored, says this of its transaction. */
    Sent send(Outgoing message, Outcome outcome);

    @Override
    void close();
}
