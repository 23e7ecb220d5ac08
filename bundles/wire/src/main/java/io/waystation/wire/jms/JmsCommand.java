package io.waystation.wire.jms;

/**
 * The commands of {@link JmsOperation#MANAGE}. Arguments without a field of their own, and the
 * attributes of listed items, are in {@code PROPERTIES} under their names in the HTTP API. While a
 * response has a {@code CURSOR} or {@code CONTINUATION}, repeat the request with it.
 */
public enum JmsCommand {
    /** Returns all destinations as {@code ITEMS}, or one: {@code [DESTINATION]}. */
    LIST_DESTINATIONS,
    /** Creates or configures a destination: {@code DESTINATION} and the settings to change. */
    PUT_DESTINATION,
    /** Deletes a destination that has no consumers: {@code DESTINATION}. */
    DELETE_DESTINATION,
    /** Returns the subscriptions to topics as {@code ITEMS}. */
    LIST_SUBSCRIPTIONS,
    /** Deletes a durable subscription that has no consumers: {@code id}. */
    DELETE_SUBSCRIPTION,
    /** Reads a page of a queue, like {@link JmsOperation#BROWSE}. */
    BROWSE,
    /** Deletes queued messages: {@code DESTINATION, [SELECTOR]}. Returns {@code COUNT}. */
    PURGE,
    /**
     * Moves a queue's messages to the queue {@code target}. Otherwise it has the fields of {@link
     * #PURGE}.
     */
    MOVE,
    /**
     * Returns dead letters to their original queue or subscription. It has the fields of {@link
     * #PURGE}.
     */
    RETRY,
    /** Returns the XA branches in doubt as {@code ITEMS}. */
    LIST_TRANSACTIONS,
    /** Commits a prepared branch heuristically: {@code XID}. */
    COMMIT_TRANSACTION,
    /** Rolls a prepared branch back heuristically: {@code XID}. */
    ROLLBACK_TRANSACTION,
    /** Forgets a heuristically completed branch: {@code XID}. */
    FORGET_TRANSACTION,

    /**
     * Publishes message number {@code CURSOR} of the quarantined {@code tail} unless that has been
     * done: {@code [MESSAGES]} with one envelope. Returns as {@code COUNT} the first number that is
     * still due. A large body is sent beforehand, in requests with a full chunk as {@code BODY} and
     * its offset as {@code COUNT}; the envelope then has a {@code BODY_LENGTH}.
     */
    REPUBLISH
}
