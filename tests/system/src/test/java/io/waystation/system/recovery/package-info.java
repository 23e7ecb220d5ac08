/** Tests of recovery from disk failures and operator errors, on real nodes. */
@NullMarked
package io.waystation.system.recovery;

import org.jspecify.annotations.NullMarked;
