package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.recovery.site.SiteOverview.State;
import io.waystation.management.recovery.site.SitePlan.Kind;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Shows and changes the configuration of both sites on behalf of one operator, from any node of
 * either site. A change that cannot end within 45 seconds returns what it is waiting for, and the
 * nodes complete it by themselves. If a precondition fails, the method throws INVALID and changes
 * nothing; the preview lists the same preconditions. Thread-safe; methods block.
 */
public final class SiteChanges {
    public static final Action CHANGE_SITES =
            Action.of("CHANGE_SITES", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();
    public static final Action ROTATE_LINK_KEY =
            Action.of("ROTATE_LINK_KEY", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();
    public static final Action CONFIRM_SITE_CA =
            Action.of("CONFIRM_SITE_CA", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();
    public static final Action UNPAIR_SITES =
            Action.of("UNPAIR_SITES", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();
    public static final Action CONTINUE_ALONE =
            Action.of("CONTINUE_ALONE", Role.ADMINISTRATOR)
                    .previewedBy(Role.VIEWER)
                    .allowedForLocalUser();

    private final ActionContext context;
    private final LocalSite local;
    private final SiteExchange exchange;
    private final ChangeRunner runner;

    /**
     * The result of a change.
     *
     * @param waitingFor who has yet to apply it, such as {@code site b}; empty if it has ended
     * @param token the secret to enter at a new witness; otherwise empty
     */
    public record Result(SitePlan plan, Text waitingFor, String token) {
        @Override
        public String toString() {
            return "Result[" + plan + ", waiting for " + waitingFor + "]";
        }
    }

    public SiteChanges(ActionContext context, LocalSite local) {
        this.context = context;
        this.local = local;
        this.exchange = new SiteExchange(local);
        this.runner = new ChangeRunner(local, exchange);
    }

    @Endpoint(
            route = "GET /dr/settings",
            action = "SEE_SITES",
            summary = "Returns the site settings in force, and the change in progress")
    public SiteOverview overview() {
        return context.read(Sites.SEE_SITES, runner::readOverview);
    }

    /** Returns what has not followed between the sites, one line each, with its remedy. */
    @Endpoint(
            route = "GET /dr/gaps",
            action = "SEE_SITES",
            summary =
                    "Lists the nodes, groups and settings that have not followed at the other site")
    public List<Text> gaps() {
        return context.read(
                Sites.SEE_SITES,
                () ->
                        local.ledger().state() == State.PAIRED && local.isChangeable()
                                ? new SiteGaps(local, exchange.exchange()).list()
                                : List.of());
    }

    /** Returns what clients or operators would find different at the other site. */
    public List<SiteDifference> differences() {
        return context.read(
                Sites.SEE_SITES,
                () ->
                        local.ledger().state() == State.PAIRED
                                ? new SiteComparison(local).differences()
                                : List.of());
    }

    @Endpoint(
            route = "GET /dr/confirm-ca",
            action = "CONFIRM_SITE_CA",
            summary = "Lists the sites whose CA was replaced without a rotation")
    public SitePlan previewConfirmCa() {
        return context.preview(CONFIRM_SITE_CA, new SiteComparison(local)::planConfirmation);
    }

    @Endpoint(
            route = "POST /dr/confirm-ca",
            action = "CONFIRM_SITE_CA",
            summary = "Confirms that clients trust the current CAs of both sites")
    public Result confirmCa() {
        return context.apply(
                CONFIRM_SITE_CA,
                new Change("both sites", "", "CA confirmed"),
                () -> new Result(new SiteComparison(local).confirmAuthorities(), Text.EMPTY, ""));
    }

    @Endpoint(
            route = "POST /dr/settings/preview",
            action = "CHANGE_SITES",
            summary = "Previews a change of the site settings")
    public SitePlan previewSet(Map<String, String> values, @Default("") String group) {
        return context.preview(
                CHANGE_SITES,
                () -> new SettingsPlanner(local, runner.view(), values, group).plan());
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
                    SiteExchange.View view = runner.view();
                    SettingsPlanner planner = new SettingsPlanner(local, view, values, group);
                    SitePlan plan = planner.plan().checked();
                    Optional<SiteChange> change = planner.change();
                    change.ifPresent(next -> runner.propose(view, next));
                    if (!planner.immediate().isEmpty()) {
                        SiteLedger _ =
                                local.update(site ->
                                        ChangeRunner.requireLink(site)
                                                .stamp(
                                                        planner.immediate(),
                                                        System.currentTimeMillis()));
                    }
                    boolean needsToken =
                            plan.steps().stream()
                                    .anyMatch(step -> step.kind() == Kind.ENROL_WITNESS);
                    if (change.isPresent() && !needsToken) {
                        return new Result(plan, runner.await(change.get()), "");
                    }
                    return new Result(
                            plan,
                            change.isPresent() || local.ledger().change().isDone()
                                    ? runner.readOverview().waitingFor()
                                    : runner.unconfirmed(),
                            needsToken ? SiteToken.of(local, local.ledger()).encode() : "");
                });
    }

    /** Cancels the change in progress, if it has had no effect yet or is a key rotation. */
    @Endpoint(
            route = "POST /dr/cancel",
            action = "CHANGE_SITES",
            summary = "Cancels a key rotation, or a change that has had no effect yet")
    public void cancelChange() {
        context.change(
                CHANGE_SITES,
                new Change("both sites", "", "cancelled"),
                () -> {
                    SiteLedger ledger = runner.pairedView().ledger();
                    SiteChange change = ledger.change();
                    if (change.isDone()) {
                        throw Reason.INVALID.because(
                                "NO_SITE_CHANGE",
                                "No change is in progress. To undo a setting, set it again");
                    }
                    if (change.site().equals(ledger.site())) {
                        SiteLedger _ =
                                local.update(site ->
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
        return context.preview(ROTATE_LINK_KEY, () -> planRotation(runner.pairedView()));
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
                    SiteExchange.View view = runner.pairedView();
                    SitePlan plan = planRotation(view).checked();
                    SiteChange change =
                            view.ledger()
                                    .change()
                                    .propose(
                                            view.ledger().site(),
                                            SiteChange.Kind.KEY,
                                            Map.of(SiteChange.KEY, local.newKey().pem()));
                    runner.propose(view, change);
                    return new Result(plan, runner.await(change), "");
                });
    }

    private SitePlan planRotation(SiteExchange.View view) {
        Optional<Text> witness =
                view.ledger()
                        .configuration()
                        .witness()
                        .filter(_ -> !local.reaches(SiteConfiguration.WITNESS_SITE))
                        .map(address ->
                                Text.of(
                                        "WITNESS_NEEDS_KEY",
                                        "The witness at {0} needs the new key, but does not"
                                                + " respond. Start or remove it",
                                        address));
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
                            ? new Separation(local, runner.view()).planUnpair(force)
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
            SiteLedger _ =
                    local.update(site -> {
                        if (site.state() == State.PAIRED) {
                            throw Reason.CONFLICT.because(
                                    "MIRROR_JUST_JOINED",
                                    "The mirror has just joined. Preview unpairing again");
                        }
                        SiteConfiguration unpaired = site.configuration().unpaired();
                        boolean keepsName =
                                site.invitation().map(SiteLedger.Invitation::hadName).orElse(true);
                        return new SiteLedger(
                                keepsName ? unpaired : unpaired.with(SiteConfiguration.SITE, ""));
                    });
        }
        return new Result(planLeave(ledger.state()), Text.EMPTY, "");
    }

    private Result separate(boolean force) {
        SiteExchange.View view = runner.view();
        Separation separation = new Separation(local, view);
        SitePlan plan = separation.planUnpair(force).checked();
        SiteChange change = view.ledger().change();
        if (!separation.isMutual()) {
            separation.witnessToStop().ifPresent(runner::stopWitness);
            change =
                    local.update(site ->
                                    ChangeRunner.requireLink(site)
                                            .adopt(
                                                    site.change()
                                                            .force(
                                                                    site.site(),
                                                                    SiteChange.Kind.UNPAIR,
                                                                    Map.of())))
                            .change();
        } else if (change.kind() != SiteChange.Kind.UNPAIR) {
            change = change.propose(view.ledger().site(), SiteChange.Kind.UNPAIR, Map.of());
            runner.propose(view, change);
        }
        return new Result(plan, runner.await(change), "");
    }

    @Endpoint(
            route = "GET /dr/promote",
            action = "UNPAIR_SITES",
            summary = "Previews making the copies of groups that are no longer mirrored writable")
    public SitePlan previewPromote(@Default("") String group) {
        return context.preview(UNPAIR_SITES, () -> new FormerCopies(local, group).plan());
    }

    /**
     * Makes a copy that unpairing has left read-only writable; all of them if the group is empty.
     */
    @Endpoint(
            route = "POST /dr/promote",
            action = "UNPAIR_SITES",
            summary = "Makes the copies of groups that are no longer mirrored writable")
    public Result promote(@Default("") String group) {
        return context.apply(
                UNPAIR_SITES,
                new Change(group.isEmpty() ? "all groups" : group, "read-only", "writable"),
                () -> new Result(new FormerCopies(local, group).promote(), Text.EMPTY, ""));
    }

    @Endpoint(
            route = "GET /dr/continue-alone",
            action = "CONTINUE_ALONE",
            summary = "Previews continuing after the loss of the other site and the witness")
    public SitePlan previewContinueAlone() {
        return context.preview(
                CONTINUE_ALONE,
                () -> new Separation(local, runner.pairedView()).planContinueAlone());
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
                    SiteExchange.View view = runner.pairedView();
                    String other = view.ledger().otherSite();
                    if (!lostSite.equals(other)) {
                        throw Reason.INVALID
                                .because(
                                        "LOST_SITE_REQUIRED",
                                        "To confirm that the other site and the witness are down,"
                                                + " name that site: {0}",
                                        other)
                                .at("lostSite");
                    }
                    Separation separation = new Separation(local, view);
                    SitePlan plan = separation.planContinueAlone().checked();
                    SiteLedger alone =
                            local.update(site ->
                                    Separation.dropWitness(
                                            ChangeRunner.requireLink(site), separation.waivers()));
                    SiteReport unusedApplied = local.report(alone);
                    Sites.failOverAll(local.link().orElseThrow(), alone.site());
                    return new Result(plan, SiteOverview.named(other), "");
                });
    }
}
