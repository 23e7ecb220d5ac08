/** Collects the master's entries into batches, proposes them, and completes their commands. */
@NullMarked
package io.waystation.broker.group.batch;

import org.jspecify.annotations.NullMarked;
