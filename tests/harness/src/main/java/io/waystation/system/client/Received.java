package io.waystation.system.client;

import java.util.Map;

/**
 * A message as a consumer got it; empty tags and keys mean none.
 *
 * @param storedBytes size of the record as it came over the wire, header included
 * @param bornMs when the producer made it, epoch milliseconds
 * @param storedMs when the server stored it, epoch milliseconds
 */
public record Received(
        QueueRef queue,
        long offset,
        String msgId,
        String tags,
        String keys,
        String body,
        int storedBytes,
        int reconsumeTimes,
        long bornMs,
        long storedMs,
        Map<String, String> properties) {}
