/** Real node processes for the JMS tests of both flavours. */
@NullMarked
package io.waystation.jmstests.cluster;

import org.jspecify.annotations.NullMarked;
