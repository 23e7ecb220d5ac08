package io.waystation.management.quarantine;

import java.util.List;

/**
 * Some messages of a tail in quarantine, in the order of the log.
 *
 * @param next number of the first that is not among them; -1: there are no more
 * @param omission on the last page, what damage has kept out of all pages; otherwise empty
 */
public record QuarantinedMessages(long next, List<QuarantinedMessage> messages, String omission) {}
