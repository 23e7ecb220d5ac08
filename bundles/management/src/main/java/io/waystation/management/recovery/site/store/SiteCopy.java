package io.waystation.management.recovery.site.store;

import io.waystation.internal.site.SiteConfiguration;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What one node knows of its site's configuration. Immutable.
 *
 * @param shared the latest revision; null while the settings files are in force
 * @param seen the {@linkplain SiteFiles#summary summary} of this node's files when they were last
 *     read; null if they have never been read
 * @param pending the settings that have changed in the files, and are not part of a revision yet
 */
record SiteCopy(
        @Nullable SiteRevision shared, @Nullable Map<String, String> seen, Set<String> pending) {
    static final SiteCopy EMPTY = new SiteCopy(null, null, Set.of());

    /** Compares the files with what they said last. Files that are new to a node change nothing. */
    SiteCopy afterReading(SiteConfiguration files) {
        Map<String, String> now = SiteFiles.summary(files);
        if (seen == null) {
            return new SiteCopy(shared, now, Set.of());
        }
        String lastKeys = seen.get(SiteFiles.KEY_STORE);
        if (SiteFiles.isLinked(files) && lastKeys != null) {
            // An unreadable key store is not a change.
            now.putIfAbsent(SiteFiles.KEY_STORE, lastKeys);
        }
        Set<String> changed = SiteFiles.difference(seen, now);
        if (changed.contains(SiteConfiguration.NODES)
                && (shared == null || !shared.configuration().isPaired())) {
            // The files pair the site again, so their unchanged values are meant too.
            changed.addAll(now.keySet());
        }
        changed.addAll(pending);
        return new SiteCopy(shared, now, changed);
    }

    SiteCopy with(SiteRevision next) {
        return new SiteCopy(next, seen, pending);
    }

    SiteCopy withoutPending(Set<String> keys) {
        Set<String> rest = new TreeSet<>(pending);
        rest.removeAll(keys);
        return new SiteCopy(shared, seen, rest);
    }

    /** Returns the site's configuration with the pending changes. */
    SiteConfiguration intended(SiteConfiguration files) {
        return shared == null ? files : SiteFiles.overlay(shared.configuration(), files, pending);
    }

    /**
     * Returns the configuration of this node. A node that its files have paired keeps its own
     * addresses, bandwidth and key until they are changed for the whole site.
     */
    SiteConfiguration inForce(SiteConfiguration files) {
        SiteConfiguration site = intended(files);
        if (shared == null
                || !site.site().equals(files.site())
                || !site.sites().keySet().equals(files.sites().keySet())) {
            return site;
        }
        Set<String> own = new TreeSet<>(shared.fromFiles());
        own.retainAll(SiteFiles.summary(files).keySet());
        return SiteFiles.overlay(site, files, own);
    }
}
