/**
 * The client interfaces on top of the Apache RocketMQ classes; compiled once, loaded once per
 * client version.
 */
@NullMarked
package io.waystation.system.driver;

import org.jspecify.annotations.NullMarked;
