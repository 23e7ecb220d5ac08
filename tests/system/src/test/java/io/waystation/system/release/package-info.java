/** Checks that programs and data of released versions keep working. */
@NullMarked
package io.waystation.system.release;

import org.jspecify.annotations.NullMarked;
