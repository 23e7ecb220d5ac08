package io.waystation.broker.group.pop;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.PopFilter;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.produce.SendCommand;

import java.util.List;

/** The commands of POP consumption. Thread-safe; a replica that is not master refuses them. */
public interface PopCommands {
    /** Executes a POP request. */
    void pop(PopCommand command);

    /**
     * Acknowledges deliveries of one consumer group. Replies with the number of deliveries settled,
     * or is refused if none of the receipts is valid.
     */
    void acknowledge(String group, List<PopReceipt> receipts, Reply<Integer> reply);

    /**
     * Changes a delivery's invisible time. Replies with the POP time of the new receipt; the old
     * receipt becomes invalid.
     *
     * @param invisibleMs the new invisible time, counted from now
     * @param suspends whether the next delivery does not count as another attempt
     */
    void changeInvisible(PopReceipt receipt, long invisibleMs, boolean suspends, Reply<Long> reply);

    /** Like {@link #changeInvisible}, but the receipt stays valid. */
    void renew(PopReceipt receipt, long invisibleMs, boolean suspends, Reply<Long> reply);

    /**
     * Reports that a client which may hold deliveries is running, and which responses it has
     * received.
     */
    void keep(String group, long client, List<Long> responses, Completion completion);

    /** Makes a queue's unacknowledged messages visible. Refused if none is invisible. */
    void release(QueueKey key, Completion completion);

    /**
     * Atomically replaces an expired delivery with a retry or dead-letter message. Refused if the
     * delivery was acknowledged meanwhile. The caller must limit the bytes in flight.
     */
    void replace(PopReceipt receipt, SendCommand message);

    /** Sets whether a consumer group consumes a topic by pull or by POP. */
    void putRequestMode(RequestMode mode, Completion completion);

    /** Returns whether the feature level permits {@link #putFilter}. */
    boolean storesFilters();

    /** Sets or replaces the filter of a consumer group for a topic. */
    void putFilter(PopFilter filter, Completion completion);
}
