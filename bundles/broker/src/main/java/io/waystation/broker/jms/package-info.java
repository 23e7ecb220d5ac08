/**
 * The broker side of JMS, which serves {@link io.waystation.wire.jms}. Like the group engine it is
 * deterministic and runs under the simulator. Only the master runs it; replicas apply plain row
 * changes. The subpackages build on each other: {@code store} and {@code selector}, then {@code
 * queue}, then {@code session}. See {@code docs/decisions/0018-jms-broker.md}.
 */
@NullMarked
package io.waystation.broker.jms;

import org.jspecify.annotations.NullMarked;
