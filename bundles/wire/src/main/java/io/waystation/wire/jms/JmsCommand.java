package io.waystation.wire.jms;

/**
 * The commands of {@link JmsOperation#MANAGE}. Upper-case names denote {@link JmsField}s. Other
 * arguments, and the attributes of listed items, are sent in {@code PROPERTIES} under the names
 * that the HTTP API uses. If a response has a {@code CURSOR} or {@code CONTINUATION}, the client
 * repeats the request with that field to continue.
 */
public enum JmsCommand {
    /**
     * Lists the destinations in the response field {@code ITEMS}. The optional request field {@code
     * DESTINATION} selects a single one.
     */
    LIST_DESTINATIONS,
    /**
     * Creates or configures a destination. The request has the field {@code DESTINATION} and the
     * settings to change. An empty text removes a setting, so that the policies apply again.
     */
    PUT_DESTINATION,
    /**
     * Deletes the destination in the request field {@code DESTINATION}. It must have no consumers.
     * The optional argument is {@link #IF_UNUSED}.
     */
    DELETE_DESTINATION,
    /**
     * Lists the topic subscriptions in the response field {@code ITEMS}. The optional request field
     * {@code DESTINATION} selects those of one topic.
     */
    LIST_SUBSCRIPTIONS,
    /**
     * Deletes the durable subscription that the argument {@code id} identifies. It must have no
     * consumers.
     */
    DELETE_SUBSCRIPTION,
    /**
     * Reads a page of a queue, like {@link JmsOperation#BROWSE}, including the messages that are
     * {@code HELD}. The scheduled ones follow. They have a {@code DELIVERY_TIME}, which is then
     * also a part of the cursor.
     */
    BROWSE,
    /**
     * Deletes the messages of the queue in the request field {@code DESTINATION}, optionally
     * filtered by {@code SELECTOR}. The response field {@code COUNT} is the number of affected
     * messages.
     */
    PURGE,
    /**
     * Moves a queue's messages to the queue that the argument {@code target} names. The other
     * fields are those of {@link #PURGE}.
     */
    MOVE,
    /**
     * Returns dead letters to their original queue or subscription. It has the fields of {@link
     * #PURGE}. The attributes {@code originDeleted}, {@code withoutOrigin} and {@code duplicates}
     * count the messages that stay.
     */
    RETRY,
    /** Lists the in-doubt XA branches in the response field {@code ITEMS}. */
    LIST_TRANSACTIONS,
    /** Heuristically commits the prepared XA branch in the request field {@code XID}. */
    COMMIT_TRANSACTION,
    /** Heuristically rolls back the prepared XA branch in the request field {@code XID}. */
    ROLLBACK_TRANSACTION,
    /** Forgets the heuristically completed XA branch in the request field {@code XID}. */
    FORGET_TRANSACTION,

    /**
     * Republishes one quarantined message, unless it has been republished already. The argument
     * {@code tail} identifies a truncated log tail that was moved to the quarantine, and {@code
     * CURSOR} is the message's index in it. The optional field {@code MESSAGES} holds the message's
     * envelope. The response field {@code COUNT} is the index of the next message to republish.
     *
     * <p>A large body is uploaded first, in separate requests. Each has a full chunk in {@code
     * BODY} and the chunk's offset in {@code COUNT}. The envelope then has a {@code BODY_LENGTH}.
     *
     * <p>An envelope with {@code PURGED_UNTIL} is not delivered, but kept for an undo.
     */
    REPUBLISH,

    /**
     * Lists the policies in the response field {@code ITEMS}, the most specific pattern first. Each
     * item has the attribute {@code pattern}, and the {@linkplain JmsSetting settings} that it
     * sets.
     */
    LIST_POLICIES,

    /**
     * Creates or replaces the policy for the {@link DestinationPattern} in the argument {@code
     * pattern}. All other arguments are {@linkplain JmsSetting settings}; there must be at least
     * one. The policy for {@code >} holds the cluster's defaults.
     */
    PUT_POLICY,

    /**
     * Deletes the policy for the argument {@code pattern}. Fails with {@link
     * JmsError#INVALID_DESTINATION} if there is none.
     */
    DELETE_POLICY,

    /**
     * Lists the effective settings of the destination in the request field {@code DESTINATION},
     * which need not exist. Each element of the response field {@code ITEMS} has the attributes
     * {@code setting}, {@code value}, {@code source} (such as {@link JmsSetting#SOURCE_POLICY}) and
     * {@code pattern}, which is empty unless the source is a policy. Queue names are expanded.
     */
    EFFECTIVE_SETTINGS,

    /**
     * Reads a page of the destinations' figures for monitoring. The optional request field {@code
     * DESTINATION} selects a single destination. See {@link JmsFigures} for the response.
     */
    MEASURE_DESTINATIONS,

    /**
     * Lists up to 1,000 consumers of the destination in the request field {@code DESTINATION}, in
     * the response field {@code ITEMS}. The response field {@code COUNT} is the number of all its
     * consumers, and {@code PRODUCERS} lists its recent producers.
     */
    LIST_CONSUMERS,

    /**
     * Sends the envelope in the request field {@code MESSAGE} to the destination in {@code
     * DESTINATION}, which must exist unless it is a queue that is created on first use. A repeated
     * request sends it again.
     */
    SEND_MESSAGE,

    /**
     * Lists the destinations and durable subscriptions that can be undeleted, in the response field
     * {@code ITEMS}. The response's attribute {@code windowMs} is how long a deletion made now
     * could be undone.
     */
    LIST_DELETED,

    /**
     * Undoes the deletion that the argument {@code id} identifies. It stays listed until all its
     * messages are back.
     */
    UNDELETE,

    /** Counts what {@link #PURGE} would delete, with the same fields, and changes nothing. */
    PREVIEW_PURGE,

    /**
     * Lists the saved {@linkplain MessageRoute#attributes message routes} in the response field
     * {@code ITEMS}.
     */
    LIST_ROUTES,

    /**
     * Creates or replaces the route that the {@linkplain MessageRoute#attributes arguments}
     * describe, and creates the destinations that it names. Feature level 7.
     */
    PUT_ROUTE,

    /** Checks the feature level and the selector for {@link #PUT_ROUTE}, and changes nothing. */
    CHECK_ROUTE,

    /** Deletes the route that the argument {@code name} names. */
    DELETE_ROUTE,
    /**
     * Lists the messages that their senders have scheduled and that are not yet due, the earliest
     * first. The optional request fields are {@code DESTINATION}, in which they wait, {@code
     * SELECTOR} and {@code COUNT}. The optional arguments are {@link #JOB_ID}, {@link #FROM_MS} and
     * {@link #TO_MS}. It needs no administrator; a client user gets the messages that it may both
     * send and receive.
     *
     * <p>Each of the {@code ITEMS} has {@code MESSAGE}, its job id in {@code NAME}, {@code
     * DELIVERY_TIME}, {@code SCHEDULED_ROW}, the {@code COUNT} of its copies, and the {@code
     * DESTINATION} of the first copy. A page may be empty before the end. A message with a chunked
     * body ends its page.
     */
    LIST_SCHEDULED,
    /** Like {@link JmsOperation#READ_CHUNK}, for the message in {@code SCHEDULED_ROW}. */
    READ_SCHEDULED,
    /**
     * Purges what {@link #LIST_SCHEDULED} would list, with the same fields. Only an administrator
     * may set {@link #UNDOABLE}. The response field {@code COUNT} is the number of cancelled
     * messages.
     */
    CANCEL_SCHEDULED,
    /** Counts what {@link #CANCEL_SCHEDULED} would cancel, and changes nothing. */
    PREVIEW_CANCEL;

    /** The argument that selects one scheduled message. */
    public static final String JOB_ID = "jobId";

    /** The argument with the earliest due time of the selected messages. */
    public static final String FROM_MS = "fromMs";

    /** The argument with the latest due time of the selected messages. */
    public static final String TO_MS = "toMs";

    /**
     * The flag with which {@link #DELETE_DESTINATION} ignores a destination that does not exist,
     * and refuses one that has a subscription or a scheduled message.
     */
    public static final String IF_UNUSED = "ifUnused";

    /**
     * The flag with which {@link #PURGE} keeps the messages for {@link #UNDELETE}. Without it and
     * without a selector, the destination's earlier purges become final too.
     */
    public static final String UNDOABLE = "undoable";

    /** The flag with which {@link #RETRY} leaves rejected duplicates although it has a selector. */
    public static final String KEEPS_DUPLICATES = "keepsDuplicates";
}
