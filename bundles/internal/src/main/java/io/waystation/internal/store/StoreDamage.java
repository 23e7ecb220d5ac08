package io.waystation.internal.store;

/**
 * The corruption that has been found in a store.
 *
 * @param problem a description of the first corruption found, including the file name
 * @param failedReads the number of operations that have failed because of corruption since the
 *     store was opened
 */
public record StoreDamage(String problem, long failedReads) {}
