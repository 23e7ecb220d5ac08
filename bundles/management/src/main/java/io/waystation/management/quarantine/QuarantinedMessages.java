package io.waystation.management.quarantine;

import java.util.List;

/**
 * Some messages of a tail in quarantine, in the order of the log.
 *
 * @param next number of the first that is not among them; -1: there are no more
 */
public record QuarantinedMessages(long next, List<QuarantinedMessage> messages) {}
