/** Tests cluster backups with whole nodes in one process. */
@NullMarked
package io.waystation.simulation.backup;

import org.jspecify.annotations.NullMarked;
