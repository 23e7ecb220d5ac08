/**
 * Starts and controls server processes for tests: Waystation, and RocketMQ as the reference
 * implementation.
 */
@NullMarked
package io.waystation.system.server;

import org.jspecify.annotations.NullMarked;
