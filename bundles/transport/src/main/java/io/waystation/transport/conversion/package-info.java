/** Raises the feature level of a home that an earlier release has left. */
@NullMarked
package io.waystation.transport.conversion;

import org.jspecify.annotations.NullMarked;
