/**
 * Moves the messages of one bridge while both of its connections last. Each source has a
 * <em>lane</em>, which is a thread with a transacted session at the remote broker. Any failure of a
 * connection ends all lanes; the next {@link io.waystation.bridge.transfer.Transfer} continues from
 * the stored state.
 */
@NullMarked
package io.waystation.bridge.transfer;

import org.jspecify.annotations.NullMarked;
