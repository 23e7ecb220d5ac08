package io.waystation.management.site;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Polling;
import io.waystation.management.site.SiteLedger.Entry;
import io.waystation.management.site.SiteOverview.State;
import io.waystation.spi.GroupName;
import io.waystation.spi.site.SiteConfiguration;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Starts a change for an operator, and reports how far it has come. Thread-safe; methods block. */
record ChangeRunner(LocalSite local, SiteExchange exchange) {
    private static final String THIS_SITE = "this site";
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(45);

    /** Stores a proposal, and checks that no concurrent one has taken precedence. */
    void propose(SiteExchange.View view, SiteChange change) {
        SiteChange last = view.ledger().change();
        SiteChange stored =
                local.update(site -> site.change().equals(last) ? site.adopt(change) : site)
                        .change();
        if (!stored.equals(change)) {
            throw conflict(stored);
        }
        SiteLedger ledger = exchange.exchange().ledger();
        if (ledger.state() == State.PAIRED && !ledger.change().isSameAs(change)) {
            throw conflict(ledger.change());
        }
    }

    /** Drives a change while it makes progress, and returns what it is still waiting for. */
    String await(SiteChange change) {
        ChangeDriver driver = new ChangeDriver(local);
        return Polling.until(
                () -> {
                    if (local.ledger().state() != State.PAIRED) {
                        SiteReport unusedApplied = local.report(local.ledger());
                        return "";
                    }
                    SiteExchange.View view = driver.step();
                    SiteChange current = view.ledger().change();
                    if (view.ledger().state() == State.PAIRED
                            && current.number() == change.number()
                            && !current.isSameAs(change)) {
                        throw conflict(current);
                    }
                    if (current.isSameAs(change)
                            ? current.isCancelled()
                            : current.forced() && change.kind() != SiteChange.Kind.UNPAIR) {
                        throw new ManagementException(
                                Reason.CONFLICT,
                                "The change was cancelled or replaced before it ended. See"
                                        + " 'waystation dr settings'");
                    }
                    if (isAboutToUnpair(current)) {
                        return THIS_SITE;
                    }
                    return current.isDone() || !current.isSameAs(change) ? "" : waitingFor(view);
                },
                String::isEmpty,
                TIMEOUT_NS);
    }

    private static boolean isAboutToUnpair(SiteChange change) {
        return change.kind() == SiteChange.Kind.UNPAIR && change.isDone();
    }

    String waitingFor(SiteExchange.View view) {
        return exchange.waitingFor(view)
                .orElse(view.ledger().change().isDone() ? "" : "its next step");
    }

    SiteExchange.View view() {
        if (!local.isChangeable()) {
            throw new ManagementException(
                    Reason.INVALID,
                    "Sites can be changed at run time once the upgrade is finalized. Run"
                            + " 'waystation cluster finalize-upgrade', first at the mirror");
        }
        SiteLedger unused = requireLink(local.refresh());
        return exchange.exchange();
    }

    SiteExchange.View pairedView() {
        SiteExchange.View view = view();
        if (view.ledger().state() != State.PAIRED) {
            throw new ManagementException(
                    Reason.INVALID,
                    "The mirror has not joined yet. Enter the token there, or cancel the pairing"
                            + " with 'waystation dr unpair'");
        }
        return view;
    }

    /** Sends the settings to the other site, and returns its name if that fails. */
    String unconfirmed() {
        SiteLedger ledger = exchange.exchange().ledger();
        return ledger.has(Entry.UNCONFIRMED) ? "site " + ledger.otherSite() : "";
    }

    void stopWitness(String address) {
        exchange.retire(new SiteLedger.Retirement(address, Long.MAX_VALUE));
        if (Polling.until(
                () -> local.reaches(SiteConfiguration.WITNESS_SITE),
                reaches -> !reaches,
                TIMEOUT_NS)) {
            throw new ManagementException(
                    Reason.FAILED,
                    "The witness at "
                            + address
                            + " has not stopped voting. See its log, and unpair again");
        }
    }

    SiteOverview readOverview() {
        SiteLedger ledger = local.ledger();
        String waitingFor = ledger.state() == State.PAIRING ? "site " + ledger.otherSite() : "";
        if (ledger.state() == State.PAIRED
                && (!ledger.change().isDone() || ledger.has(Entry.UNCONFIRMED))) {
            SiteExchange.View view = exchange.exchange();
            ledger = view.ledger();
            waitingFor = waitingFor(view);
        }
        if (ledger.state() == State.PAIRED && isAboutToUnpair(ledger.change())) {
            waitingFor = THIS_SITE;
        }
        SiteConfiguration configuration = ledger.configuration();
        Map<String, String> settings = new TreeMap<>();
        SiteConfiguration.KEYS.forEach(key -> settings.put(key, configuration.text(key)));
        SiteChange change = ledger.change();
        return new SiteOverview(
                ledger.state(),
                ledger.site(),
                ledger.otherSite(),
                settings,
                local.groups().stream()
                        .map(group -> describe(configuration, new GroupName(group)))
                        .toList(),
                waitingFor.isEmpty()
                        ? ""
                        : ledger.state() == State.PAIRING
                                ? "the pairing"
                                : change.isDone() ? "the last change" : change.toString(),
                waitingFor,
                ledger.state() == State.PAIRED && change.isCancellable());
    }

    static SiteLedger requireLink(SiteLedger ledger) {
        return switch (ledger.state()) {
            case PAIRED, PAIRING -> ledger;
            case WITNESS ->
                    throw new ManagementException(
                            Reason.INVALID, "This node is the witness; use a node of either site");
            case UNPAIRED ->
                    throw new ManagementException(
                            Reason.INVALID,
                            "This site is not paired. Pair it with 'waystation dr pair'");
        };
    }

    private static ManagementException conflict(SiteChange winner) {
        return new ManagementException(
                Reason.CONFLICT,
                "Site %s started %s at the same time. This change was not made; repeat it when that one has ended"
                        .formatted(winner.site(), winner));
    }

    private static SiteOverview.Group describe(SiteConfiguration configuration, GroupName group) {
        return new SiteOverview.Group(
                group.value(),
                configuration.links(group),
                configuration.mode(group).name().toLowerCase(Locale.ROOT),
                configuration.mirrorLoss(group).name().toLowerCase(Locale.ROOT));
    }
}
