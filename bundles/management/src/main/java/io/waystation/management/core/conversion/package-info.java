/** The one-time conversion of the files and defaults of earlier releases. */
@NullMarked
package io.waystation.management.core.conversion;

import org.jspecify.annotations.NullMarked;
