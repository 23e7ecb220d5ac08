/**
 * The site lease. A primary writes while the witness <em>or</em> a majority of the mirror site's
 * nodes has granted it a lease. A mirror is promoted once the witness <em>and</em> such a majority
 * have durably revoked the primary's epoch, which a voter does only after its last grant has
 * expired. Every lease therefore expires before a promotion.
 *
 * <p>A grant also limits how far the log may grow, which gives the voters an upper bound on the
 * data that a failover can lose. It carries its duration, so the nodes need not agree on one.
 *
 * <p>Each grant either names the log's current <em>synchronous period</em> and the position that
 * the mirror has confirmed, or is a <em>waiver</em>, which ends all periods so far. A voter keeps
 * the highest position of each kind, and permits a failover without loss only if the first is
 * higher and the mirror has reached it. Both only rise, so no delayed ballot can undo a waiver. The
 * primary stops waiting for its mirror only after a waiver was granted, and one of the voters that
 * granted it takes part in every revocation.
 */
@NullMarked
package io.waystation.drlink.lease;

import org.jspecify.annotations.NullMarked;
