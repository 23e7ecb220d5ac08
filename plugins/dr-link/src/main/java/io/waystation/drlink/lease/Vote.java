package io.waystation.drlink.lease;

import io.waystation.spi.text.Text;

/** A voter's response to a {@link Ballot}. */
@SuppressWarnings("ImmutableEnumChecker") // A Text is immutable.
public enum Vote {
    ACCEPTED(Text.of("SITE_VOTERS_AGREE", "the voters agree")),
    EPOCH_ENDED(Text.of("SITE_EPOCH_ENDED", "the voters know a later epoch")),
    LEASED(Text.of("SITE_LEASE_HELD", "the primary's lease has not expired")),
    LOSS_UNBOUNDED(
            Text.of(
                    "FAILOVER_LOSS_UNBOUNDED",
                    "the mirror may be further behind than dr.lag.bytesMax allows")),
    /** The response to {@link Ballot#NO_LOSS} only. */
    MAY_LOSE_WRITES(
            Text.of(
                    "FAILOVER_MAY_LOSE_WRITES",
                    "its mode is sync, and the primary may have acknowledged writes that the mirror"
                            + " lacks")),
    UNREACHABLE(
            Text.of(
                    "SITE_VOTERS_UNREACHABLE",
                    "the witness or a majority of this site's nodes is unreachable"));

    private final Text explanation;

    Vote(Text explanation) {
        this.explanation = explanation;
    }

    /** Returns a text for the operator that explains what this vote means for a failover. */
    public Text explanation() {
        return explanation;
    }
}
