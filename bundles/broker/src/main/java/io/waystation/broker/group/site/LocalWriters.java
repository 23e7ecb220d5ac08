package io.waystation.broker.group.site;

import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.replication.Replica;

/** Everything in a group that creates records of its own. Called on the group's executor. */
public interface LocalWriters {
    /** Starts writing; the whole log is applied. */
    void start(Replica replica, Term term);

    /** Proposes the open batch, and returns whether nothing is in flight. */
    boolean drain();

    /** Stops writing, and refuses what is in flight with this reason. */
    void stop(String reason);

    /** Reports that the site's role, the primary's address or the local master has changed. */
    void siteChanged();

    /** Reports that the replica has failed. */
    void fail(WaystationException cause);

    /** Returns whether the disk is too full for more messages. */
    boolean isDiskFull();

    /** Returns the store time of the last applied record, in milliseconds since 1970. */
    long lastTimeMs();
}
