/**
 * Decides which messages are deleted (docs/design/storage.md#retention). The group's limits and the
 * topic policies become a cutoff for each topic, the cutoffs become a trim and first offsets, and
 * those become log entries. Alarms and previews use the same steps.
 */
@NullMarked
package io.waystation.broker.group.retention;

import org.jspecify.annotations.NullMarked;
