/** Recovery from accidents, on real nodes. */
@NullMarked
package io.waystation.system.recovery;

import org.jspecify.annotations.NullMarked;
