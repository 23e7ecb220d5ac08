/** Client sessions and consumer group membership. */
@NullMarked
package io.waystation.broker.remoting.session;

import org.jspecify.annotations.NullMarked;
