package io.waystation.management.quarantine;

import java.util.List;

/**
 * A page of a quarantined tail's messages, in log order.
 *
 * @param next the number of the first message of the next page; -1 if there are no more
 * @param omission on the last page, describes the messages that are missing because of damage;
 *     otherwise empty
 */
public record QuarantinedMessages(long next, List<QuarantinedMessage> messages, String omission) {}
