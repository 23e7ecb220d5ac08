/** Keeps the rules that govern a group's data in its log; see decision 0069. */
@NullMarked
package io.waystation.broker.group.settings;

import org.jspecify.annotations.NullMarked;
