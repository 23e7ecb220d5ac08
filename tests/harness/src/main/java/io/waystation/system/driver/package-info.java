/**
 * Implements the harness's client interfaces with the Apache RocketMQ classes. The package is
 * compiled once and loaded once per client version.
 */
@NullMarked
package io.waystation.system.driver;

import org.jspecify.annotations.NullMarked;
