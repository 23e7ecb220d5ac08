/** Decides which part of a log may be deleted, and reports what that costs. */
@NullMarked
package io.waystation.broker.group.retention;

import org.jspecify.annotations.NullMarked;
