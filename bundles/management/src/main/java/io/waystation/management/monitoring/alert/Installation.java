package io.waystation.management.monitoring.alert;

import io.waystation.controller.KeyValues;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.management.monitoring.notification.Origin;

import java.util.regex.Pattern;

/** The names by which people tell this cluster from others. Thread-safe; does not block. */
public final class Installation {
    private static final int NAME_CHARS_MAX = 40;
    private static final Pattern NAME =
            Pattern.compile("[^\\p{C}\\p{Zl}\\p{Zp}]{1," + NAME_CHARS_MAX + "}");

    private final LocalNode node;
    private final KeyValueCache shared;
    private final SiteConfigurations sites;

    public Installation(LocalNode node, KeyValueCache shared, SiteConfigurations sites) {
        this.node = node;
        this.shared = shared;
        this.sites = sites;
    }

    static void checkName(String text) {
        if (text.isBlank() || !NAME.matcher(text).matches()) {
            throw Reason.INVALID.because(
                    "DISPLAY_NAME_INVALID",
                    "A display name must be one line of at most {0} characters",
                    NAME_CHARS_MAX);
        }
    }

    /** Returns the display name, or else the cluster name that clients see. */
    public String name() {
        return name(shared.current(), node.clusterName());
    }

    /** Returns the display name in the given documents, or else the cluster name. */
    public static String name(KeyValues documents, String clusterName) {
        String chosen = Setting.DISPLAY_NAME.in(documents);
        return chosen.isEmpty() ? clusterName : chosen;
    }

    /** Returns the name of this site; empty if it has never been paired. */
    public String site() {
        return sites.current().site();
    }

    Origin origin() {
        return new Origin(Setting.DISPLAY_NAME.in(shared.current()), site(), node.id());
    }
}
