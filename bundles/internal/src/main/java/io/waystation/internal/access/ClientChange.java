package io.waystation.internal.access;

/**
 * An administrative request that a broker received over the client protocol, and its outcome.
 *
 * @param accessKey the client user whose signature was verified; empty if there is none
 * @param address the client's IP address
 * @param action the requested operation, such as {@code PUT_TOPIC}
 * @param target the topics or consumer groups that the request affects
 * @param details the broker group and the request's arguments
 * @param error why the request was rejected; empty if it was applied
 */
public record ClientChange(
        String accessKey,
        String address,
        String action,
        String target,
        String details,
        String error) {}
