/**
 * The administrative requests with which management asks a broker, as records. Start with {@link
 * io.waystation.internal.call.BrokerCall}. Each subject has a class that declares its calls and
 * their records.
 */
@Export
@NullMarked
package io.waystation.internal.call;

import org.jspecify.annotations.NullMarked;
import org.osgi.annotation.bundle.Export;
