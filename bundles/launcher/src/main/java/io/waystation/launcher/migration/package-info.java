/**
 * Imports the configuration of a RocketMQ installation: readers fill a plan, which is then applied.
 */
@NullMarked
package io.waystation.launcher.migration;

import org.jspecify.annotations.NullMarked;
