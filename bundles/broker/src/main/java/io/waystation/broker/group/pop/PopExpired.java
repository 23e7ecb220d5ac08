package io.waystation.broker.group.pop;

import io.waystation.broker.group.format.PopReceipt;

/**
 * A POP delivery that was not acknowledged in time.
 *
 * @param isAttempt whether the expiry counts as a failed delivery attempt
 * @param isDead true if the message must not be redelivered; false if it may be redelivered until
 *     it reaches the retry limit
 */
public record PopExpired(PopReceipt receipt, boolean isAttempt, boolean isDead) {}
