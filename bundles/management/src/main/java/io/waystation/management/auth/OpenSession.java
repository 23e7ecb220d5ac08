package io.waystation.management.auth;

/**
 * Somebody who is signed in.
 *
 * @param from the address from which they came
 * @param sinceMs when they signed in, epoch milliseconds
 * @param usedMs when they last asked for something, epoch milliseconds; an open view that looks
 *     again by itself asks, too
 * @param isOwn whether it is that of whoever looks
 */
public record OpenSession(
        String id, String who, String from, long sinceMs, long usedMs, boolean isOwn) {}
