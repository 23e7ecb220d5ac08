/** The six JMS message types, their value conversions and their encoding. */
@NullMarked
package io.waystation.jms.message;

import io.waystation.wire.NullMarked;
