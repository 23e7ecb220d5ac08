/** The end of a migration, on either side. */
@NullMarked
package io.waystation.migration.finish;

import org.jspecify.annotations.NullMarked;
