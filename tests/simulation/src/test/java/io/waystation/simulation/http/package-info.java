/** Tests the HTTP protocol plugin on whole nodes in one process. */
@NullMarked
package io.waystation.simulation.http;

import org.jspecify.annotations.NullMarked;
