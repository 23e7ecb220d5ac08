/**
 * The JMS provider. Applications use {@link io.waystation.jms.WaystationConnectionFactory}, {@link
 * io.waystation.jms.WaystationInitialContextFactory} and the queue and topic beans in {@code
 * destination}; the other packages are internal.
 */
@NullMarked
package io.waystation.jms;

import io.waystation.wire.NullMarked;
