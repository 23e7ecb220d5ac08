package io.waystation.amqp.message;

import io.waystation.spi.protocol.queue.QueueAddress.Kind;

import java.util.List;

/**
 * The annotations, properties and codes of the JMS mapping, and the fields of the properties
 * section.
 */
final class Names {
    static final String BODY_TYPE = "x-opt-jms-msg-type";
    static final String DESTINATION_KIND = "x-opt-jms-dest";
    static final String REPLY_KIND = "x-opt-jms-reply-to";
    static final String DELIVERY_TIME = "x-opt-delivery-time";
    static final String DELIVERY_DELAY = "x-opt-delivery-delay";
    static final List<String> REPETITIONS =
            List.of("x-opt-delivery-cron", "x-opt-delivery-period", "x-opt-delivery-repeat");
    static final String GROUP_ID = "JMSXGroupID";
    static final String GROUP_SEQUENCE = "JMSXGroupSeq";
    static final String USER_ID = "JMSXUserID";
    static final String SERIALIZED = "application/x-java-serialized-object";

    /**
     * The delivery annotation that lists the destination and the source of a message with one of
     * the {@link #KEYS}. If a client sends the message back to one of them, the duplicate window
     * must not drop it.
     */
    static final String RECEIVED_FROM = "x-opt-waystation-received-from";

    static final List<String> KEYS = List.of("DEDUPLICATION_KEY", "_AMQ_DUPL_ID");

    /** The kinds of destination in the order of their codes. */
    static final List<Kind> KINDS =
            List.of(Kind.QUEUE, Kind.TOPIC, Kind.TEMPORARY_QUEUE, Kind.TEMPORARY_TOPIC);

    static final byte PLAIN = 0;
    static final byte OBJECT = 1;
    static final byte MAP = 2;
    static final byte BYTES = 3;
    static final byte STREAM = 4;
    static final byte TEXT = 5;

    static final int MESSAGE_ID_FIELD = 0;
    static final int USER_ID_FIELD = 1;
    static final int TO_FIELD = 2;
    static final int SUBJECT_FIELD = 3;
    static final int REPLY_TO_FIELD = 4;
    static final int CORRELATION_ID_FIELD = 5;
    static final int CONTENT_TYPE_FIELD = 6;
    static final int EXPIRY_FIELD = 8;
    static final int CREATION_FIELD = 9;
    static final int GROUP_ID_FIELD = 10;
    static final int GROUP_SEQUENCE_FIELD = 11;
    static final int FIELDS = 13;

    private Names() {}
}
