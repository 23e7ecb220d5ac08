package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.cluster.Polling;
import io.waystation.management.recovery.site.SiteLedger.Entry;
import io.waystation.management.recovery.site.SiteOverview.State;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Starts a change for an operator, and reports how far it has come. Thread-safe; methods block. */
record ChangeRunner(LocalSite local, SiteExchange exchange) {
    private static final Text THIS_SITE = Text.of("THIS_SITE", "this site");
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
    Text await(SiteChange change) {
        ChangeDriver driver = new ChangeDriver(local);
        return Polling.until(
                () -> {
                    if (local.ledger().state() != State.PAIRED) {
                        SiteReport unusedApplied = local.report(local.ledger());
                        return Text.EMPTY;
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
                        throw Reason.CONFLICT.because(
                                "SITE_CHANGE_CANCELLED",
                                "The change was cancelled or replaced before it ended. See"
                                        + " 'waystation dr settings'");
                    }
                    if (isAboutToUnpair(current)) {
                        return THIS_SITE;
                    }
                    return current.isDone() || !current.isSameAs(change)
                            ? Text.EMPTY
                            : waitingFor(view);
                },
                Text::isEmpty,
                TIMEOUT_NS);
    }

    private static boolean isAboutToUnpair(SiteChange change) {
        return change.kind() == SiteChange.Kind.UNPAIR && change.isDone();
    }

    Text waitingFor(SiteExchange.View view) {
        return exchange.waitingFor(view)
                .orElse(
                        view.ledger().change().isDone()
                                ? Text.EMPTY
                                : Text.of("SITE_CHANGE_NEXT_STEP", "its next step"));
    }

    SiteExchange.View view() {
        if (!local.isChangeable()) {
            throw Rejection.SITE_FORMING.exception();
        }
        SiteLedger _ = requireLink(local.refresh());
        return exchange.exchange();
    }

    SiteExchange.View pairedView() {
        SiteExchange.View view = view();
        if (view.ledger().state() != State.PAIRED) {
            throw Reason.INVALID.because(
                    "MIRROR_NOT_JOINED",
                    "The mirror has not joined yet. Enter the token there, or cancel the pairing"
                            + " with 'waystation dr unpair'");
        }
        return view;
    }

    /** Sends the settings to the other site, and returns its name if that fails. */
    Text unconfirmed() {
        SiteLedger ledger = exchange.exchange().ledger();
        return ledger.has(Entry.UNCONFIRMED) ? SiteOverview.named(ledger.otherSite()) : Text.EMPTY;
    }

    void stopWitness(String address) {
        exchange.retire(new SiteLedger.Retirement(address, Long.MAX_VALUE));
        if (Polling.until(
                () -> local.reaches(SiteConfiguration.WITNESS_SITE),
                reaches -> !reaches,
                TIMEOUT_NS)) {
            throw Reason.FAILED.because(
                    "WITNESS_STILL_VOTING",
                    "The witness at {0} has not stopped voting. See its log, and unpair again",
                    address);
        }
    }

    SiteOverview readOverview() {
        SiteLedger ledger = local.ledger();
        Text waitingFor =
                ledger.state() == State.PAIRING
                        ? SiteOverview.named(ledger.otherSite())
                        : Text.EMPTY;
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
        settings.put(
                SiteConfiguration.FAILOVER_LOSS,
                local.acceptsFailoverLoss(configuration) ? "accept" : "refuse");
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
                        ? Text.EMPTY
                        : ledger.state() == State.PAIRING
                                ? Text.of("SITE_CHANGE_PAIRING", "the pairing")
                                : change.isDone() ? SiteChange.NONE.text() : change.text(),
                waitingFor,
                ledger.state() == State.PAIRED && change.isCancellable());
    }

    static SiteLedger requireLink(SiteLedger ledger) {
        return switch (ledger.state()) {
            case PAIRED, PAIRING -> ledger;
            case WITNESS ->
                    throw Reason.INVALID.because(
                            "NODE_IS_WITNESS",
                            "This node is the witness; use a node of either site");
            case UNPAIRED ->
                    throw Reason.INVALID.because(
                            "PAIRING_REQUIRED",
                            "This site is not paired. Pair it with 'waystation dr pair'");
        };
    }

    private static ManagementException conflict(SiteChange winner) {
        return Reason.CONFLICT.because(
                "SITE_CHANGE_CONCURRENT",
                "Site {0} started {1} at the same time. This change was not made; repeat it when"
                        + " that one has ended",
                winner.site(),
                winner);
    }

    private static SiteOverview.Group describe(SiteConfiguration configuration, GroupName group) {
        return new SiteOverview.Group(
                group.value(),
                configuration.links(group),
                configuration.mode(group).name().toLowerCase(Locale.ROOT),
                configuration.mirrorLoss(group).name().toLowerCase(Locale.ROOT));
    }
}
