/** The stored state of a migration. */
@NullMarked
package io.waystation.migration.state;

import org.jspecify.annotations.NullMarked;
