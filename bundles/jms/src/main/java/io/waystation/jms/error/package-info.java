/** Construction of JMS exceptions and their conversion for the simplified API. */
@NullMarked
package io.waystation.jms.error;

import io.waystation.wire.NullMarked;
