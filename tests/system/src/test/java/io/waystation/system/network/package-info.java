/** Tests of the transport between nodes under network faults. */
@NullMarked
package io.waystation.system.network;

import org.jspecify.annotations.NullMarked;
