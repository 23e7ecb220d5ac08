package io.waystation.internal.site;

import io.waystation.spi.text.Text;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.function.Consumer;

/**
 * A node's access to the {@link SiteConfiguration} of its site. In a cluster the controller holds
 * it, and each node keeps a copy on disk. A standalone node has only that copy. Every node has this
 * service before its broker opens a group. Thread-safe.
 */
@ProviderType
public interface SiteConfigurations {
    /** The name of a node's copy, in its data directory and beside its membership record. */
    String FILE = "site-configuration";

    /**
     * What a node has applied.
     *
     * @param appliedRevision the revision that the broker and the link of this node work with
     * @param isChangeable false until the cluster's upgrade is finalized. The settings files are
     *     then in force, and {@link SiteConfigurations#replace} fails
     * @param problems why a configuration is not or only partly in force, one line each
     */
    record Status(long appliedRevision, boolean isChangeable, List<Text> problems) {}

    /** Ends the calls to a listener. */
    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    /** Returns the configuration that is in force on this node. Does not block. */
    SiteConfiguration current();

    /**
     * Fetches the site's latest configuration, applies it on this node and returns it. Blocks.
     *
     * @throws io.waystation.spi.WaystationException ({@code RETRY}) without a controller quorum
     */
    SiteConfiguration refresh();

    /**
     * Stores a configuration for the whole site and applies it on this node. The other nodes follow
     * within a second, or at once when they call {@link #refresh}. Blocks.
     *
     * @param next a configuration derived from the result of {@link #refresh}, with that revision
     * @return the stored configuration, with its new revision
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it is invalid, renames the
     *     site or the upgrade is not finalized; ({@code RETRY}) if another change came first or
     *     there is no controller quorum
     */
    SiteConfiguration replace(SiteConfiguration next);

    /** Returns what this node has applied. Does not block. */
    Status status();

    /**
     * Calls the listener with the current configuration before it returns, and then with each
     * change, one call at a time. A revision counts as applied once all listeners have returned. If
     * one throws, {@link #status} and an alarm report it, and it is called again every few seconds.
     *
     * @param name identifies the listener in those reports, such as "the DR link"
     */
    Subscription subscribe(String name, Consumer<SiteConfiguration> listener);
}
