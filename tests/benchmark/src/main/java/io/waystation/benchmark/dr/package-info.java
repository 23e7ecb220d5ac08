/** Measures disaster recovery and backups against their targets. */
@NullMarked
package io.waystation.benchmark.dr;

import org.jspecify.annotations.NullMarked;
