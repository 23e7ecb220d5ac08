/** An in-memory JNDI context for administered objects. */
@NullMarked
package io.waystation.jms.jndi;

import io.waystation.wire.NullMarked;
