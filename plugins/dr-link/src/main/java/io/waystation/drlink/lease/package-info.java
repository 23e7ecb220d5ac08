/**
 * The site lease. A primary writes while the witness <em>or</em> a majority of the mirror site's
 * nodes has granted it a lease. A mirror is promoted once the witness <em>and</em> such a majority
 * have durably revoked the primary's epoch, which a voter does only after its last grant has
 * expired. Every lease therefore expires before a promotion.
 *
 * <p>A grant also limits how far the log may grow, which gives the voters an upper bound on the
 * data that a failover can lose.
 */
@NullMarked
package io.waystation.drlink.lease;

import org.jspecify.annotations.NullMarked;
