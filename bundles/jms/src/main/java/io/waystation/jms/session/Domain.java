package io.waystation.jms.session;

import java.util.Locale;

import javax.jms.IllegalStateException;

/** The messaging domain (queues, topics or both) that a connection or session was created for. */
public enum Domain {
    ANY,
    QUEUE,
    TOPIC;

    /** Rejects an inherited operation that belongs to the other domain. */
    void require(Domain needed) throws IllegalStateException {
        if (this != ANY && this != needed) {
            throw new IllegalStateException(
                    "This operation is not available on a "
                            + name().toLowerCase(Locale.ROOT)
                            + " connection or session");
        }
    }
}
