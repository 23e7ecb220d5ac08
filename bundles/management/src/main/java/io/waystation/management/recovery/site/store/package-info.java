/**
 * Stores the site's disaster-recovery configuration, and passes it to the broker and the link.
 *
 * <p>The controller holds a {@link SiteRevision} in its key-value store. Each node keeps a {@link
 * SiteCopy} on disk, which also remembers what its {@link SiteFiles settings file} said last.
 * {@link NodeSites} reconciles the three. The rules are explained in {@code
 * docs/design/sites.md#site-configuration}.
 */
@NullMarked
package io.waystation.management.recovery.site.store;

import org.jspecify.annotations.NullMarked;
