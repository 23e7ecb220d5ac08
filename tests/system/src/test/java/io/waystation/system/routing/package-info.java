/** Tests of name servers and of zone-aware routing. */
@NullMarked
package io.waystation.system.routing;

import org.jspecify.annotations.NullMarked;
