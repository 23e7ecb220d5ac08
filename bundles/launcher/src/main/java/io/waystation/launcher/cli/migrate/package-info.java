/** The commands of the migration from RocketMQ. */
@NullMarked
package io.waystation.launcher.cli.migrate;

import org.jspecify.annotations.NullMarked;
