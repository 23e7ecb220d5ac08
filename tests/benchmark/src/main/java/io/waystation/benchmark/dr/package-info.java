/**
 * Benchmarks disaster recovery and backups, and compares the results with the project's performance
 * targets.
 */
@NullMarked
package io.waystation.benchmark.dr;

import org.jspecify.annotations.NullMarked;
