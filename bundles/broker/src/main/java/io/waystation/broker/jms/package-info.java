/**
 * The broker side of the JMS protocol that {@link io.waystation.wire.jms} defines. Like the group
 * engine, this code is deterministic and runs under the simulator. Only the master executes JMS
 * requests; the other replicas apply the resulting changes to their state table. The subpackages
 * are layered: {@code session} depends on {@code queue}, which depends on {@code store} and {@code
 * selector}. See {@code docs/design/jms.md#the-broker}.
 */
@NullMarked
package io.waystation.broker.jms;

import org.jspecify.annotations.NullMarked;
