package io.waystation.management.site;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.cluster.Polling;
import io.waystation.management.site.SiteLedger.Entry;
import io.waystation.management.site.SiteOverview.State;
import io.waystation.management.site.SitePlan.Kind;
import io.waystation.spi.GroupName;
import io.waystation.spi.site.SiteConfiguration;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Shows and changes the configuration of both sites on behalf of one operator, from any node of
 * either site. A change that cannot end within 45 seconds returns what it is waiting for, and the
 * nodes complete it by themselves. If a precondition fails, the method throws INVALID and changes
 * nothing; the preview lists the same preconditions. Thread-safe; methods block.
 */
public final class SiteChanges {
    public static final Action CHANGE_SITES = administrative("CHANGE_SITES");
    public static final Action ROTATE_LINK_KEY = administrative("ROTATE_LINK_KEY");
    public static final Action UNPAIR_SITES = administrative("UNPAIR_SITES");
    public static final Action CONTINUE_ALONE = administrative("CONTINUE_ALONE");

    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(45);

    private final ActionContext context;
    private final LocalSite local;
    private final SiteExchange exchange;

    /**
     * The result of a change.
     *
     * @param waitingFor who has yet to apply it, such as {@code site b}; empty if it has ended
     * @param token the secret to enter at a new witness; otherwise empty
     */
    public record Result(SitePlan plan, String waitingFor, String token) {
        @Override
        public String toString() {
            return "Result[" + plan + ", waiting for " + waitingFor + "]";
        }
    }

    public SiteChanges(ActionContext context, LocalSite local) {
        this.context = context;
        this.local = local;
        this.exchange = new SiteExchange(local);
    }

    private static Action administrative(String name) {
        return Action.of(name, Role.ADMINISTRATOR).previewedBy(Role.VIEWER).allowedForLocalUser();
    }

    @Endpoint(
            route = "GET /dr/settings",
            action = "SEE_SITES",
            summary = "Returns the site settings in force, and the change in progress")
    public SiteOverview overview() {
        return context.read(Sites.SEE_SITES, this::readOverview);
    }

    private SiteOverview readOverview() {
        SiteLedger ledger = local.ledger();
        String waitingFor = ledger.state() == State.PAIRING ? "site " + ledger.otherSite() : "";
        if (ledger.state() == State.PAIRED
                && (!ledger.change().isDone() || ledger.has(Entry.UNCONFIRMED))) {
            SiteExchange.View view = exchange.exchange();
            ledger = view.ledger();
            waitingFor = waitingFor(view);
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
                ledger.state() == State.PAIRED && change.step() == 0);
    }

    private static SiteOverview.Group describe(SiteConfiguration configuration, GroupName group) {
        return new SiteOverview.Group(
                group.value(),
                configuration.links(group),
                configuration.mode(group).name().toLowerCase(Locale.ROOT),
                configuration.mirrorLoss(group).name().toLowerCase(Locale.ROOT));
    }

    /** Returns what has not followed between the sites, one line each, with its remedy. */
    @Endpoint(
            route = "GET /dr/gaps",
            action = "SEE_SITES",
            summary =
                    "Lists the nodes, groups and settings that have not followed at the other site")
    public List<String> gaps() {
        return context.read(
                Sites.SEE_SITES,
                () ->
                        local.ledger().state() == State.PAIRED && local.isChangeable()
                                ? new SiteGaps(local, exchange.exchange()).list()
                                : List.of());
    }

    @Endpoint(
            route = "POST /dr/settings/preview",
            action = "CHANGE_SITES",
            summary = "Previews a change of the site settings")
    public SitePlan previewSet(Map<String, String> values, @Default("") String group) {
        return context.preview(
                CHANGE_SITES, () -> new SettingsPlanner(local, view(), values, group).plan());
    }

    /**
     * Changes settings at both sites.
     *
     * @param values the values by key, with or without {@code dr.}; empty restores the default
     * @param group the group whose {@code mode} or {@code mirrorLoss} is set; empty for all
     */
    @Endpoint(
            route = "POST /dr/settings",
            action = "CHANGE_SITES",
            summary = "Changes settings at both sites, and returns the token for a new witness")
    public Result set(Map<String, String> values, @Default("") String group) {
        return context.apply(
                CHANGE_SITES,
                new Change(
                        group.isEmpty() ? "both sites" : group,
                        "",
                        new TreeMap<>(values).toString()),
                () -> {
                    SiteExchange.View view = view();
                    SettingsPlanner planner = new SettingsPlanner(local, view, values, group);
                    SitePlan plan = planner.plan().checked();
                    Optional<SiteChange> change = planner.change();
                    change.ifPresent(next -> propose(view, next));
                    if (!planner.immediate().isEmpty()) {
                        SiteLedger unused =
                                local.update(
                                        site ->
                                                requireLink(site)
                                                        .stamp(
                                                                planner.immediate(),
                                                                System.currentTimeMillis()));
                    }
                    boolean needsToken =
                            plan.steps().stream()
                                    .anyMatch(step -> step.kind() == Kind.ENROL_WITNESS);
                    if (change.isPresent() && !needsToken) {
                        return new Result(plan, await(change.get()), "");
                    }
                    return new Result(
                            plan,
                            change.isPresent() || local.ledger().change().isDone()
                                    ? readOverview().waitingFor()
                                    : unconfirmed(),
                            needsToken ? SiteToken.of(local, local.ledger()).encode() : "");
                });
    }

    /** Sends the settings to the other site, and returns its name if that fails. */
    private String unconfirmed() {
        SiteLedger ledger = exchange.exchange().ledger();
        return ledger.has(Entry.UNCONFIRMED) ? "site " + ledger.otherSite() : "";
    }

    /** Cancels the change in progress, if it has had no effect yet. */
    @Endpoint(
            route = "POST /dr/cancel",
            action = "CHANGE_SITES",
            summary = "Cancels a change that has had no effect yet")
    public void cancelChange() {
        context.change(
                CHANGE_SITES,
                new Change("both sites", "", "cancelled"),
                () -> {
                    SiteLedger ledger = pairedView().ledger();
                    SiteChange change = ledger.change();
                    if (change.isDone()) {
                        throw new ManagementException(
                                Reason.INVALID,
                                "No change is in progress. To undo a setting, set it again");
                    }
                    if (change.site().equals(ledger.site())) {
                        SiteLedger unused =
                                local.update(
                                        site ->
                                                site.change().isSameAs(change)
                                                        ? SiteResponder.cancel(site)
                                                        : site);
                        SiteExchange.View unusedView = exchange.exchange();
                        return;
                    }
                    SiteExchange.View view = exchange.exchange(SiteMessage.Kind.CANCEL);
                    if (view.other().isEmpty()) {
                        throw new ManagementException(
                                view.isRefused() ? Reason.INVALID : Reason.FAILED, view.failure());
                    }
                });
    }

    @Endpoint(
            route = "GET /dr/rotate-key",
            action = "ROTATE_LINK_KEY",
            summary = "Previews replacing the link's key")
    public SitePlan previewRotateKey() {
        return context.preview(ROTATE_LINK_KEY, () -> planRotation(pairedView()));
    }

    @Endpoint(
            route = "POST /dr/rotate-key",
            action = "ROTATE_LINK_KEY",
            summary = "Replaces the link's key at both sites and the witness")
    public Result rotateKey() {
        return context.apply(
                ROTATE_LINK_KEY,
                new Change("both sites", "", "new key"),
                () -> {
                    SiteExchange.View view = pairedView();
                    SitePlan plan = planRotation(view).checked();
                    SiteChange change =
                            view.ledger()
                                    .change()
                                    .propose(
                                            view.ledger().site(),
                                            SiteChange.Kind.KEY,
                                            Map.of(SiteChange.KEY, local.newKey().pem()));
                    propose(view, change);
                    return new Result(plan, await(change), "");
                });
    }

    private SitePlan planRotation(SiteExchange.View view) {
        Optional<String> witness =
                view.ledger()
                        .configuration()
                        .witness()
                        .filter(_ -> !local.reaches(SiteConfiguration.WITNESS_SITE))
                        .map(
                                address ->
                                        "The witness at "
                                                + address
                                                + " needs the new key, but does not respond. Start"
                                                + " or remove it");
        return new SitePlan(
                List.of(Kind.ROTATE_KEY.with()),
                view.obstacle().or(() -> witness).stream().toList());
    }

    @Endpoint(
            route = "GET /dr/unpair",
            action = "UNPAIR_SITES",
            summary = "Previews what unpairing does to each group at each site")
    public SitePlan previewUnpair(@Default("false") boolean force) {
        return context.preview(
                UNPAIR_SITES,
                () -> {
                    State state = local.ledger().state();
                    return state == State.PAIRED
                            ? new Separation(local, view()).planUnpair(force)
                            : planLeave(state);
                });
    }

    /**
     * Separates the sites, cancels a pairing, or resets a witness. No data is deleted.
     *
     * @param force whether to unpair even if the primary of a group is the unreachable other site
     */
    @Endpoint(
            route = "POST /dr/unpair",
            action = "UNPAIR_SITES",
            summary = "Separates the sites, cancels a pairing or resets a witness; deletes no data")
    public Result unpair(@Default("false") boolean force) {
        return context.apply(
                UNPAIR_SITES,
                new Change("both sites", "", force ? "unpaired by force" : "unpaired"),
                () -> {
                    SiteLedger ledger = local.refresh();
                    return ledger.state() == State.PAIRED ? separate(force) : leave(ledger);
                });
    }

    private static SitePlan planLeave(State state) {
        return new SitePlan(
                switch (state) {
                    case PAIRING -> List.of(Kind.CANCEL_PAIRING.with());
                    case WITNESS -> List.of(Kind.LEAVE_AS_WITNESS.with());
                    case PAIRED, UNPAIRED -> List.of();
                },
                List.of());
    }

    private Result leave(SiteLedger ledger) {
        if (ledger.state() != State.UNPAIRED) {
            SiteLedger unused =
                    local.update(
                            site -> {
                                if (site.state() == State.PAIRED) {
                                    throw new ManagementException(
                                            Reason.CONFLICT,
                                            "The mirror has just joined. Preview unpairing again");
                                }
                                SiteConfiguration unpaired = site.configuration().unpaired();
                                boolean keepsName =
                                        site.invitation()
                                                .map(SiteLedger.Invitation::hadName)
                                                .orElse(true);
                                return new SiteLedger(
                                        keepsName
                                                ? unpaired
                                                : unpaired.with(SiteConfiguration.SITE, ""));
                            });
        }
        return new Result(planLeave(ledger.state()), "", "");
    }

    private Result separate(boolean force) {
        SiteExchange.View view = view();
        Separation separation = new Separation(local, view);
        SitePlan plan = separation.planUnpair(force).checked();
        SiteChange change = view.ledger().change();
        if (!separation.isMutual()) {
            separation.witnessToStop().ifPresent(this::stopWitness);
            change =
                    local.update(
                                    site ->
                                            requireLink(site)
                                                    .adopt(
                                                            site.change()
                                                                    .force(
                                                                            site.site(),
                                                                            SiteChange.Kind.UNPAIR,
                                                                            Map.of())))
                            .change();
        } else if (change.kind() != SiteChange.Kind.UNPAIR) {
            change = change.propose(view.ledger().site(), SiteChange.Kind.UNPAIR, Map.of());
            propose(view, change);
        }
        return new Result(plan, await(change), "");
    }

    private void stopWitness(String address) {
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

    @Endpoint(
            route = "GET /dr/continue-alone",
            action = "CONTINUE_ALONE",
            summary = "Previews continuing after the loss of the other site and the witness")
    public SitePlan previewContinueAlone() {
        return context.preview(
                CONTINUE_ALONE, () -> new Separation(local, pairedView()).planContinueAlone());
    }

    /**
     * Drops the witness and makes this site the primary of all groups. It can be repeated.
     *
     * @param lostSite the other site's name, which confirms that it and the witness are down
     */
    @Endpoint(
            route = "POST /dr/continue-alone",
            action = "CONTINUE_ALONE",
            summary = "Drops the lost witness and makes this site the primary of all groups")
    public Result continueAlone(String lostSite) {
        return context.apply(
                CONTINUE_ALONE,
                new Change(lostSite, "", "lost with the witness"),
                () -> {
                    SiteExchange.View view = pairedView();
                    String other = view.ledger().otherSite();
                    if (!lostSite.equals(other)) {
                        throw new ManagementException(
                                Reason.INVALID,
                                "To confirm that the other site and the witness are down, name that"
                                        + " site: "
                                        + other);
                    }
                    Separation separation = new Separation(local, view);
                    SitePlan plan = separation.planContinueAlone().checked();
                    SiteLedger alone =
                            local.update(
                                    site -> dropWitness(requireLink(site), separation.waivers()));
                    SiteReport unusedApplied = local.report(alone);
                    Sites.failOverAll(local.link().orElseThrow(), alone.site());
                    return new Result(plan, "site " + other, "");
                });
    }

    private static SiteLedger dropWitness(SiteLedger site, Map<String, String> waivers) {
        // The groups and the primary are included, because this may replace a half-done change.
        Map<String, String> values =
                Map.of(
                        SiteConfiguration.WITNESS, "",
                        SiteConfiguration.GROUPS,
                                site.configuration().text(SiteConfiguration.GROUPS),
                        SiteConfiguration.PRIMARY, site.configuration().primary());
        return site.adopt(site.change().force(site.site(), SiteChange.Kind.SETTINGS, values))
                .stamp(waivers, System.currentTimeMillis());
    }

    /** Stores a proposal, and checks that no concurrent one has taken precedence. */
    private void propose(SiteExchange.View view, SiteChange change) {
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

    private static ManagementException conflict(SiteChange winner) {
        return new ManagementException(
                Reason.CONFLICT,
                "Site %s started %s at the same time. This change was not made; repeat it when that one has ended"
                        .formatted(winner.site(), winner));
    }

    /** Drives a change while it makes progress, and returns what it is still waiting for. */
    private String await(SiteChange change) {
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
                    if (current.kind() == SiteChange.Kind.UNPAIR && current.isDone()) {
                        return "this site";
                    }
                    return current.isDone() || !current.isSameAs(change) ? "" : waitingFor(view);
                },
                String::isEmpty,
                TIMEOUT_NS);
    }

    private String waitingFor(SiteExchange.View view) {
        return exchange.waitingFor(view)
                .orElse(view.ledger().change().isDone() ? "" : "its next step");
    }

    private SiteExchange.View view() {
        if (!local.isChangeable()) {
            throw new ManagementException(
                    Reason.INVALID,
                    "Sites can be changed at run time once the upgrade is finalized. Run"
                            + " 'waystation cluster finalize-upgrade', first at the mirror");
        }
        SiteLedger unused = requireLink(local.refresh());
        return exchange.exchange();
    }

    private SiteExchange.View pairedView() {
        SiteExchange.View view = view();
        if (view.ledger().state() != State.PAIRED) {
            throw new ManagementException(
                    Reason.INVALID,
                    "The mirror has not joined yet. Enter the token there, or cancel the pairing"
                            + " with 'waystation dr unpair'");
        }
        return view;
    }

    private static SiteLedger requireLink(SiteLedger ledger) {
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
}
