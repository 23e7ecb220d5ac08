package io.waystation.system.client;

import java.util.Map;

/**
 * A message as received by a consumer. Absent tags and keys are empty strings.
 *
 * @param storedBytes the size of the record on the wire, including its header
 * @param bornMs the time at which the producer created the message, in epoch milliseconds
 * @param storedMs the time at which the server stored the message, in epoch milliseconds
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
