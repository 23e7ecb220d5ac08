package io.waystation.broker.jms.queue;

import io.waystation.wire.jms.JmsError;

/**
 * Bounds what a client user can store without any permission: the messages in its temporary
 * destinations, and its unfinished large messages.
 */
public final class UserQuota {
    private static final long BYTES_MAX = 1L << 30;

    private final String user;
    private long bytes;

    /**
     * @param user empty while access control is off, which lifts the limit
     */
    public UserQuota(String user) {
        this.user = user;
    }

    /** Counts stored bytes; a negative number frees them. */
    public void add(long delta) {
        bytes += delta;
    }

    /** Checks that more bytes fit. */
    public void requireRoom(long more) {
        if (!user.isEmpty() && bytes + more > BYTES_MAX) {
            throw JmsError.FULL.exception(
                    "Client user "
                            + user
                            + " may have at most 1 GiB in temporary destinations and unfinished"
                            + " messages");
        }
    }
}
