package io.waystation.drlink.lease;

/** A voter's response to a {@link Ballot}. */
public enum Vote {
    ACCEPTED("the voters agree"),
    EPOCH_ENDED("the voters know a later epoch"),
    LEASED("the primary's lease has not expired"),
    LOSS_UNBOUNDED("the mirror may be further behind than dr.lag.bytesMax allows"),
    /** The response to {@link Ballot#NO_LOSS} only, which no earlier release sends. */
    MAY_LOSE_WRITES(
            "its mode is sync, and the primary may have acknowledged writes that the mirror lacks"),
    UNREACHABLE("the witness or a majority of this site's nodes is unreachable");

    private final String explanation;

    Vote(String explanation) {
        this.explanation = explanation;
    }

    /** Returns a text for the operator that explains what this vote means for a failover. */
    public String explanation() {
        return explanation;
    }
}
