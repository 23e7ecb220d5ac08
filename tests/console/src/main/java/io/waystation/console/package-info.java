/**
 * Fixtures for console tests, which use a real browser, real nodes and unmodified RocketMQ clients.
 */
@NullMarked
package io.waystation.console;

import org.jspecify.annotations.NullMarked;
