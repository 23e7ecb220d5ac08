/**
 * End-to-end tests of the console with a real browser, real nodes and unmodified RocketMQ clients.
 */
@NullMarked
package io.waystation.console;

import org.jspecify.annotations.NullMarked;
