/** Imports the configuration files of a RocketMQ installation. */
@NullMarked
package io.waystation.launcher.migration;

import org.jspecify.annotations.NullMarked;
