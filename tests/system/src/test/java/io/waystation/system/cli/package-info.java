/** Tests of the installed command line. */
@NullMarked
package io.waystation.system.cli;

import org.jspecify.annotations.NullMarked;
