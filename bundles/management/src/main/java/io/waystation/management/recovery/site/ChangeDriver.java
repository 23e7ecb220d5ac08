package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;

/**
 * Advances the current {@link SiteChange}. All progress is stored, so any node can continue after a
 * crash, and several may drive at once. Not thread-safe.
 */
final class ChangeDriver {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeDriver.class);

    /** How long a site that has committed to unpair keeps its port open for the other site. */
    private static final long LINGER_MS = 30_000;

    private final LocalSite local;
    private final SiteExchange exchange;

    private SiteChange timed = SiteChange.NONE;
    private long timedSinceNs;

    ChangeDriver(LocalSite local) {
        this.local = local;
        this.exchange = new SiteExchange(local);
    }

    /** Exchanges state with the other site, and starts the next step if that is safe. */
    SiteExchange.View step() {
        SiteExchange.View view = exchange.exchange();
        SiteChange change = view.ledger().change();
        boolean isOrigin = change.site().equals(view.ledger().site());
        if (change.kind() == SiteChange.Kind.UNPAIR
                && (change.isDone()
                        || (!isOrigin
                                && change.isAtLastStep()
                                && view.other().isEmpty()
                                && hasLasted(change, LINGER_MS)))) {
            unpair(view.ledger(), view.other().isPresent());
        } else if (isOrigin
                && !change.isDone()
                && exchange.waitingFor(view).isEmpty()
                && haveEarlierLeasesExpired(view.ledger())) {
            SiteLedger _ =
                    local.update(site ->
                            site.change().equals(change) ? site.adopt(change.advance()) : site);
        }
        return view;
    }

    /** The voters know nothing of writes that were allowed before the witness or groups changed. */
    private boolean haveEarlierLeasesExpired(SiteLedger ledger) {
        SiteChange change = ledger.change();
        long leaseMs = ledger.configuration().leaseMs();
        return change.kind() != SiteChange.Kind.SETTINGS
                || !change.isAtLastStep()
                || ledger.configuration().witness().isEmpty()
                || hasLasted(change, leaseMs + leaseMs / 10);
    }

    private boolean hasLasted(SiteChange change, long ms) {
        if (!change.equals(timed)) {
            timed = change;
            timedSinceNs = System.nanoTime();
        }
        return System.nanoTime() - timedSinceNs >= TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private void unpair(SiteLedger ledger, boolean isOtherSiteInformed) {
        SiteChange change = ledger.change();
        // A primary that does not know of the change still needs the witness for its lease.
        if ((!change.forced() || isOtherSiteInformed)
                && local.reaches(SiteConfiguration.WITNESS_SITE)) {
            try {
                ledger.configuration()
                        .witness()
                        .ifPresent(address ->
                                exchange.retire(
                                        new SiteLedger.Retirement(address, Long.MAX_VALUE)));
            } catch (ManagementException e) {
                LOG.info("The witness did not confirm the end of the pairing: {}", e.getMessage());
            }
        }
        SiteLedger _ =
                local.update(site ->
                        site.change().isSameAs(change)
                                ? new SiteLedger(site.configuration().unpaired())
                                : site);
        if (!change.site().equals(ledger.site())) {
            local.audit().accept(new Change("site " + change.site(), "paired", "unpaired"));
        }
    }
}
