/**
 * Runs real node processes for the tests of the {@code javax} and {@code jakarta} JMS providers.
 */
@NullMarked
package io.waystation.jmstests.cluster;

import org.jspecify.annotations.NullMarked;
