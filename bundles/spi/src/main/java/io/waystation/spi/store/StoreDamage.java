package io.waystation.spi.store;

/**
 * The known damage in a store.
 *
 * @param problem the first finding, which names the file
 * @param failedReads how many operations have failed on damage since the store was opened
 */
public record StoreDamage(String problem, long failedReads) {}
