/**
 * The {@code single} replication strategy, for a group with one replica. Depends only on the SPI.
 */
@NullMarked
package io.waystation.broker.single;

import org.jspecify.annotations.NullMarked;
