package io.waystation.client;

/**
 * Runs and checks local transactions. The methods may be called concurrently, even for one message.
 * {@link #check} may run in another process of the producer group, so it must derive the outcome
 * from stored data.
 */
public interface TransactionListener {

    /**
     * Runs the local transaction after its half message has been stored. Called on the sending
     * thread.
     *
     * @param id the message id; the message that is passed to {@link #check} has the same id
     * @return the outcome of the local transaction. An exception counts as {@link
     *     TransactionOutcome#UNKNOWN}, because a commit that threw may still have taken effect
     */
    TransactionOutcome execute(Message message, String id) throws Exception;

    /**
     * Returns the outcome of a transaction that the broker has not resolved. Called on a thread of
     * the producer.
     *
     * @param message the message as consumers would see it
     * @return the outcome. An exception counts as {@link TransactionOutcome#UNKNOWN}: the broker
     *     checks again, 15 times by default, and then stops checking without delivering the message
     */
    TransactionOutcome check(ReceivedMessage message) throws Exception;
}
