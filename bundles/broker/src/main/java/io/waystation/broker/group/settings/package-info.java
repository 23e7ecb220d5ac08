/**
 * Keeps the rules that govern a group's data in its log; see docs/design/storage.md#data-settings.
 */
@NullMarked
package io.waystation.broker.group.settings;

import org.jspecify.annotations.NullMarked;
