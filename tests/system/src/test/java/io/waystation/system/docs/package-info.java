/** Checks that the documentation's links resolve and that its tables agree with the tests. */
@NullMarked
package io.waystation.system.docs;

import org.jspecify.annotations.NullMarked;
