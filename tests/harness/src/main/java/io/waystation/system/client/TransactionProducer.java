package io.waystation.system.client;

/**
 * A transactional producer. Its methods throw {@link ClientFailure} if the underlying client
 * throws.
 */
public interface TransactionProducer extends AutoCloseable {

    /** Sends a half message and, once it is stored, reports the given transaction outcome. */
    Sent send(Outgoing message, Outcome outcome);

    @Override
    void close();
}
