package io.waystation.management.recovery.site;

import io.waystation.spi.text.Text;

/**
 * A difference between the sites that clients or operators would notice after a failover.
 * Immutable.
 *
 * @param subject what differs, without secrets
 */
public record SiteDifference(Kind kind, Text subject) {
    SiteDifference(Kind kind, String subject) {
        this(kind, Text.plain(subject));
    }

    /** The kinds of difference, named as the findings of the cluster check. */
    public enum Kind {
        /** The subject lists each site's TLS modes. */
        SITE_TLS_DIFFERS,
        /** The subject is a setting, with each site's values. */
        SITE_SETTING_DIFFERS,
        /** The subject is a site whose CA was replaced without a rotation. */
        SITE_CA_REPLACED,
        /** The subject lists the mirrored sections that are not the same. */
        SITE_NOT_MERGED,
        /** The subject lists the JMS bridges that one site lacks or defines differently. */
        SITE_BRIDGES_DIFFER,
        /** The subject says why the sites cannot be compared. */
        SITE_NOT_COMPARED
    }
}
