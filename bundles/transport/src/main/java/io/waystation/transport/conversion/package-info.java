/** What the transport must know of old feature levels to raise a home from them. */
@NullMarked
package io.waystation.transport.conversion;

import org.jspecify.annotations.NullMarked;
