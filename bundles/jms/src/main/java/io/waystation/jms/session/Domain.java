package io.waystation.jms.session;

import java.util.Locale;

import javax.jms.IllegalStateException;

/** The messaging domain (queues, topics or both) that a connection or session was created for. */
public enum Domain {
    ANY,
    QUEUE,
    TOPIC;

    /**
     * Throws if the operation is not available in this domain, such as a topic operation on a queue
     * session.
     */
    void require(Domain needed) throws IllegalStateException {
        if (this != ANY && this != needed) {
            throw new IllegalStateException(
                    "This operation is not available on a "
                            + name().toLowerCase(Locale.ROOT)
                            + " connection or session");
        }
    }
}
