package io.waystation.management.cluster.event;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.Change;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.feature.Duty;

import java.util.Optional;

/**
 * Audits that this site has gained or lost its partner. The commands only start these changes, and
 * at one of the sites. Not thread-safe.
 */
final class PairingRecorder {
    private final SiteConfigurations sites;
    private final Duty duty;
    private final ActionGuard guard;
    private Optional<String> partner;

    PairingRecorder(SiteConfigurations sites, Duty duty, ActionGuard guard) {
        this.sites = sites;
        this.duty = duty;
        this.guard = guard;
        partner = partnerIn(sites.current());
    }

    void poll() {
        Optional<String> before = partner;
        partner = partnerIn(sites.current());
        if (!partner.equals(before) && duty.isOnDuty()) {
            before.ifPresent(site -> record(Event.Kind.SITE_UNPAIRED, site));
            partner.ifPresent(site -> record(Event.Kind.SITE_PAIRED, site));
        }
    }

    private static Optional<String> partnerIn(SiteConfiguration configuration) {
        return configuration.sites().keySet().stream()
                .filter(site -> configuration.isPaired() && !site.equals(configuration.site()))
                .findFirst();
    }

    private void record(Event.Kind kind, String site) {
        guard.record(
                "(DR link)", "automatic", kind.name(), new Change(site, "", ""), ActionGuard.DONE);
    }
}
