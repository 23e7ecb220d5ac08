package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.wire.message.PopCheck;

import java.util.Optional;
import java.util.Set;

/**
 * Locates a POP delivery. It grants nothing: the consumer group and topic are not part of it, and
 * the master checks the caller's permissions on those.
 *
 * @param retryMark whether the message is in the topic or in one of its retry topics
 * @param position the message's position in the group's log, from which a dead letter is copied
 */
record Receipt(
        GroupName group,
        String retryMark,
        int queueId,
        long offset,
        long popTimeMs,
        long position) {
    private static final String VERSION = "r1";
    private static final int PARTS = 7;
    private static final Set<String> MARKS =
            Set.of(PopCheck.NORMAL, PopCheck.RETRY, PopCheck.RETRY_V2);

    static Receipt decode(String text) {
        return parse(text)
                .orElseThrow(() ->
                        new ProtocolException(Reason.RECEIPT_INVALID, "this is not a receipt"));
    }

    static Optional<Receipt> parse(String text) {
        String[] parts = text.split("\\.", PARTS + 1);
        try {
            if (parts.length == PARTS && parts[0].equals(VERSION) && MARKS.contains(parts[2])) {
                return Optional.of(
                        new Receipt(
                                new GroupName(parts[1]),
                                parts[2],
                                Integer.parseInt(parts[3]),
                                Long.parseLong(parts[4]),
                                Long.parseLong(parts[5]),
                                Long.parseLong(parts[6])));
            }
        } catch (NumberFormatException | WaystationException e) {
            // It is malformed.
        }
        return Optional.empty();
    }

    String encode() {
        return VERSION + "." + group + "." + retryMark + "." + queueId + "." + offset + "."
                + popTimeMs + "." + position;
    }

    Receipt withPopTime(long timeMs) {
        return new Receipt(group, retryMark, queueId, offset, timeMs, position);
    }
}
