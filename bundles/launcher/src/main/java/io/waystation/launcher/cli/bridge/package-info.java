/** The commands of the JMS bridge, whose routes the plugin {@code migration-jms} serves. */
@NullMarked
package io.waystation.launcher.cli.bridge;

import org.jspecify.annotations.NullMarked;
