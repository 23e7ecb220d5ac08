/**
 * Version-independent interfaces through which tests use a RocketMQ client. The {@code driver}
 * package implements them and is loaded separately for each client version.
 */
@NullMarked
package io.waystation.system.client;

import org.jspecify.annotations.NullMarked;
