package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteMessageHandler;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.merge.SiteJson;
import io.waystation.management.recovery.site.SiteLedger.Entry;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Does a node's share of the work between the sites: it responds to messages, drives changes to
 * their end, and makes nodes and groups follow. Each {@code step} method must be called by one
 * thread at a time; {@link #handle} is thread-safe.
 */
public final class SiteAgent implements SiteMessageHandler {
    private final LocalSite local;
    private final Consumer<String> createGroup;
    private final ChangeDriver driver;

    /**
     * Creates an agent.
     *
     * @param createGroup creates a broker group at this site, or throws {@link ManagementException}
     */
    public SiteAgent(LocalSite local, Consumer<String> createGroup) {
        this.local = local;
        this.createGroup = createGroup;
        this.driver = new ChangeDriver(local);
    }

    @Override
    public String handle(String message) {
        try {
            return SiteJson.write(
                    new SiteResponder(local).respond(SiteJson.read(message, SiteMessage.class)));
        } catch (ManagementException e) {
            throw new WaystationException(
                    e.reason() == Reason.INVALID
                            ? WaystationException.Category.ERROR
                            : WaystationException.Category.RETRY,
                    e.getMessage(),
                    e);
        }
    }

    /** Advances a pending change. It is cheap without one, so call it several times a second. */
    public void stepChange() {
        SiteLedger ledger = local.ledger();
        if (ledger.has(Entry.RETIRED)) {
            SiteLedger _ =
                    local.update(witness ->
                            witness.has(Entry.RETIRED)
                                    ? new SiteLedger(witness.configuration().unpaired())
                                    : witness);
        } else if (ledger.configuration().isPaired()
                && (!ledger.change().isDone()
                        || ledger.change().kind() == SiteChange.Kind.UNPAIR
                        || ledger.has(Entry.UNCONFIRMED))
                && local.isFirstReachableNode()) {
            SiteExchange.View _ = driver.step();
        }
    }

    /** Compares the sites, and adds or removes what differs. Call it about once a second. */
    public void stepFollowers() {
        if (!local.ledger().configuration().isPaired()
                || !local.isChangeable()
                || !local.isFirstReachableNode()) {
            return;
        }
        SiteExchange exchange = new SiteExchange(local);
        SiteExchange.View view = exchange.exchange();
        view.other().ifPresent(this::storeIssuers);
        new NodeFollower(local).step(view);
        view.other().ifPresent(other -> createGroups(view, other));
        SiteLedger ledger = local.ledger();
        // A former witness is needed until all nodes have dropped it.
        if (ledger.change().isDone()) {
            ledger.get(Entry.RETIREMENT, SiteLedger.Retirement.class)
                    .ifPresent(witness -> {
                        exchange.retire(witness);
                        SiteLedger _ =
                                local.update(site ->
                                        site.get(Entry.RETIREMENT, SiteLedger.Retirement.class)
                                                        .equals(Optional.of(witness))
                                                ? site.without(Entry.RETIREMENT)
                                                : site);
                    });
        }
    }

    private void storeIssuers(SiteReport other) {
        SiteLedger _ =
                local.updateIfNeeded(site ->
                        site.configuration().isPaired()
                                        && site.configuration()
                                                .pairingId()
                                                .equals(other.pairingId())
                                        && !site.issuers().equals(other.issuers())
                                ? site.withIssuers(other.issuers())
                                : site);
    }

    private void createGroups(SiteExchange.View view, SiteReport other) {
        SiteReport own = view.own();
        // While the mirrored groups change, a node that is a step behind would write to a new copy.
        if (own.standalone()
                || view.ledger().change().suspendsTakeover()
                || haveUnappliedLink(view)) {
            return;
        }
        Map<String, Text> problems = new TreeMap<>();
        for (String group : SiteGaps.lacking(view.ledger().configuration(), own, other)) {
            try {
                if (!own.deletedGroups().contains(group)) {
                    createGroup.accept(group);
                }
            } catch (ManagementException e) {
                problems.put(group, SiteGaps.notCreated(own.site(), group, Text.of(e)));
            }
        }
        SiteLedger _ =
                local.updateIfNeeded(site ->
                        site.configuration().isPaired() ? site.withGroupProblems(problems) : site);
    }

    /** Returns whether a running node has not applied the configuration yet. */
    private static boolean haveUnappliedLink(SiteExchange.View view) {
        return view.own().lagging().stream().anyMatch(view.own().nodes()::containsKey);
    }
}
