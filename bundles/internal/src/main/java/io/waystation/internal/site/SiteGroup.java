package io.waystation.internal.site;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.alarm.ReplicaAlarms;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;

/**
 * The disaster-recovery interface of one replica on this node. While the replica is closed, {@link
 * #authority} and the methods of {@link #source} fail with {@code RETRY}.
 */
@ProviderType
public interface SiteGroup {
    /** What users have stored in a replica. */
    enum Content {
        /** Nothing. The log has at most the broker's own records. */
        NONE,
        /** Topics, consumer groups or JMS destinations, but never a message. */
        DEFINITIONS,
        /** Messages of any kind, now or in the past. */
        MESSAGES
    }

    /** Returns the name of the group, which is the same at both sites. */
    GroupName name();

    /**
     * Returns the nodes of this site that hosted a replica of the group when this replica was
     * opened.
     */
    List<NodeId> members();

    /**
     * Returns this replica's disaster-recovery status, or empty while the replica is closed. Does
     * not block.
     */
    Optional<SiteStatus> status();

    /**
     * Returns the open replica's {@code host:port} for external clients, or an empty string. Does
     * not block.
     */
    String externalAddress();

    /**
     * Returns whether the replica serves clients only under a site lease. When a witness is added,
     * this becomes true a moment after the link has learned of it.
     */
    boolean requiresLease();

    /**
     * Returns what users have stored in this replica. A mirror without {@link Content#MESSAGES}
     * replaces an unrelated log by itself. Reads from disk, and fails with {@code RETRY} while the
     * replica is closed.
     */
    Content content();

    /** Returns read access to the committed log. */
    LogSource source();

    /**
     * Returns the interface that controls this replica's permission to write. Do not cache it: it
     * changes when the replica is reopened.
     */
    SiteAuthority authority();

    /** Returns the interface for replacing this replica's data with a snapshot. */
    MirrorSeed seed();

    /**
     * Returns the interface for raising alarms. They are cleared at the latest when this replica
     * stops accepting writes.
     */
    ReplicaAlarms alarms();
}
