/** The routes that this cluster's name servers give to clients during a migration. */
@NullMarked
package io.waystation.migration.route;

import org.jspecify.annotations.NullMarked;
