/**
 * What a test asks of a RocketMQ client, whatever its version; implemented by the driver, which
 * each version's class loader loads for itself.
 */
@NullMarked
package io.waystation.system.client;

import org.jspecify.annotations.NullMarked;
