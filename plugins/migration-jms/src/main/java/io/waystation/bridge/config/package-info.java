/** The stored definitions of remote brokers and bridges, and their rules. */
@NullMarked
package io.waystation.bridge.config;

import org.jspecify.annotations.NullMarked;
