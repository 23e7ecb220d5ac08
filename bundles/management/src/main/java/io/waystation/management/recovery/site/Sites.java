package io.waystation.management.recovery.site;

import io.waystation.internal.site.DisasterRecovery;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Dynamic;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Monitors and controls disaster recovery between two sites on behalf of one operator. Thread-safe;
 * methods block.
 */
public final class Sites {

    public static final Action SEE_SITES = Action.of("SEE_SITES", Role.VIEWER);
    public static final Action SWITCH_OVER = Action.of("SWITCH_OVER", Role.OPERATOR);
    public static final Action FAIL_OVER =
            Action.of("FAIL_OVER", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action RESEED_MIRROR = Action.of("RESEED_MIRROR", Role.OPERATOR);

    private final ActionContext context;
    private final Dynamic<DisasterRecovery> recovery;

    /**
     * The state of one broker group's disaster-recovery link, copied from {@link
     * DisasterRecovery.LinkState} and its {@link DisasterRecovery.Protection}. An unknown lag is
     * -1.
     */
    public record Link(
            String group,
            String primary,
            String mirror,
            int epoch,
            String state,
            long lagMessages,
            long lagBytes,
            double lagSeconds,
            Text detail,
            String mode,
            String modeInForce,
            String failoverLoss,
            long failoverLostMessages,
            Text failoverDetail,
            long seedingReusedBytes,
            long seedingTransferredBytes,
            long seedingTotalBytes) {
        static Link of(DisasterRecovery.LinkState link) {
            DisasterRecovery.Lag lag = link.lag();
            return new Link(
                    link.group().value(),
                    link.primary(),
                    link.mirror(),
                    link.epoch(),
                    link.state(),
                    lag.messages(),
                    lag.bytes(),
                    lag.millis() < 0 ? -1 : lag.millis() / 1000.0,
                    link.detail(),
                    link.protection().mode(),
                    link.protection().modeInForce(),
                    link.protection().loss(),
                    link.protection().lostMessages(),
                    link.protection().detail(),
                    link.seeding().reusedBytes(),
                    link.seeding().transferredBytes(),
                    link.seeding().totalBytes());
        }
    }

    /**
     * A summary of one site's data at a switchover; {@code offsets} and {@code state} are SHA-256
     * digests.
     */
    public record Digest(
            String group, String site, long position, long queues, String offsets, String state) {}

    /**
     * The result of a switchover or failover for one broker group, copied from {@link
     * DisasterRecovery.Transition}.
     */
    public record Report(
            String group,
            String primary,
            int epoch,
            boolean changed,
            long position,
            List<Digest> digests) {
        static Report of(DisasterRecovery.Transition done) {
            String group = done.group().value();
            List<Digest> digests = new ArrayList<>();
            done.digests()
                    .forEach((site, held) ->
                            digests.add(
                                    new Digest(
                                            group,
                                            site,
                                            held.position(),
                                            held.queues(),
                                            held.offsets(),
                                            held.state())));
            return new Report(
                    group, done.primary(), done.epoch(), done.changed(), done.position(), digests);
        }
    }

    /**
     * The data that a failover of one group would keep and lose, as in {@link
     * DisasterRecovery.FailoverPreview}.
     */
    public record FailoverPreview(
            String group, String site, long position, long lostMessages, String detail) {
        static FailoverPreview of(DisasterRecovery.FailoverPreview preview) {
            return new FailoverPreview(
                    preview.group().value(),
                    preview.site(),
                    preview.position(),
                    preview.lostMessages(),
                    preview.detail());
        }
    }

    /** A node of either site or the witness, as in {@link DisasterRecovery.SiteNode}. */
    public record SiteNode(
            String site,
            String address,
            String node,
            String zone,
            boolean reachable,
            List<String> masterOf) {}

    public Sites(ActionContext context, Dynamic<DisasterRecovery> recovery) {
        this.context = context;
        this.recovery = recovery;
    }

    /**
     * Returns whether a disaster-recovery link runs on this node. Without one, the other methods
     * fail with NOT_FOUND.
     */
    public boolean isLinked() {
        return recovery.find().isPresent();
    }

    /** Returns the state of the disaster-recovery link for each broker group. */
    @Endpoint(
            route = "GET /dr",
            action = "SEE_SITES",
            summary = "Lists the DR link of each broker group")
    public List<Link> status() {
        return context.read(
                SEE_SITES, () -> withLink(link -> link.status().stream().map(Link::of).toList()));
    }

    /**
     * Makes a site the primary without losing messages. Applies to one broker group, or to all if
     * {@code group} is empty.
     */
    @Endpoint(
            route = "POST /dr/switchover",
            action = "SWITCH_OVER",
            summary = "Moves the primary role of one group or all groups without loss")
    public List<Report> switchover(@Default("") String to, @Default("") String group) {
        return move(SWITCH_OVER, to, group, (link, name) -> link.switchover(name, to));
    }

    /**
     * Previews a {@link #failover}, based on the state that the disaster-recovery link last polled.
     */
    @Endpoint(
            route = "GET /dr/failover",
            action = "FAIL_OVER",
            summary = "Previews what a failover keeps and loses")
    public List<FailoverPreview> previewFailover(
            @Default("") String to, @Default("") String group) {
        return context.preview(
                FAIL_OVER,
                () ->
                        withLink(link ->
                                groups(link.lastStatus(), group).stream()
                                        .map(name -> link.previewFailover(name, to))
                                        .map(FailoverPreview::of)
                                        .toList()));
    }

    /** Sums up what a {@link #failover} would lose, as of the link's last poll. */
    @Endpoint(
            route = "GET /dr/loss",
            action = "FAIL_OVER",
            summary = "Returns what a failover to a site would lose, in messages and time")
    public FailoverLoss failoverLoss(String to, @Default("") String group) {
        return context.preview(
                FAIL_OVER,
                () ->
                        withLink(link -> {
                            List<DisasterRecovery.LinkState> all = link.lastStatus();
                            List<GroupName> chosen = groups(all, group);
                            return FailoverLoss.of(
                                    link,
                                    all.stream()
                                            .filter(each -> chosen.contains(each.group()))
                                            .toList(),
                                    to,
                                    System.currentTimeMillis());
                        }));
    }

    /**
     * Promotes the mirror at a site to primary. Applies to one broker group, or to all if {@code
     * group} is empty.
     */
    @Endpoint(
            route = "POST /dr/failover",
            action = "FAIL_OVER",
            summary = "Promotes the mirror of one group or all groups")
    public List<Report> failover(@Default("") String to, @Default("") String group) {
        return move(FAIL_OVER, to, group, (link, name) -> link.failover(name, to));
    }

    /** Starts replacing the mirror of a group with a snapshot of its primary. */
    public void reseed(String site, String group) {
        boolean _ =
                context.apply(
                        RESEED_MIRROR,
                        new Change(group, "", site),
                        () ->
                                withLink(link -> {
                                    link.reseed(new GroupName(group), site);
                                    return true;
                                }));
    }

    /** Returns the nodes of both sites and the witness. */
    @Endpoint(
            route = "GET /dr/nodes",
            action = "SEE_SITES",
            summary = "Lists the nodes of both sites and the witness")
    public List<SiteNode> nodes() {
        return context.read(SEE_SITES, () -> withLink(DisasterRecovery::nodes)).stream()
                .map(node ->
                        new SiteNode(
                                node.site(),
                                node.address(),
                                node.node(),
                                node.zone(),
                                node.reachable(),
                                node.masterOf()))
                .toList();
    }

    private List<Report> move(
            Action action,
            String site,
            String group,
            BiFunction<DisasterRecovery, GroupName, DisasterRecovery.Transition> procedure) {
        return context.apply(
                action,
                new Change(group.isEmpty() ? "all groups" : group, "", site),
                () ->
                        withLink(link ->
                                forEach(
                                        groups(link.status(), group),
                                        name -> procedure.apply(link, name))));
    }

    /** Makes a site the primary of all groups, without an audit record of its own. */
    static void failOverAll(DisasterRecovery link, String site) {
        List<Report> _ = forEach(groups(link.status(), ""), name -> link.failover(name, site));
    }

    private static List<GroupName> groups(
            List<DisasterRecovery.LinkState> links, String requested) {
        List<GroupName> groups =
                links.stream()
                        .map(DisasterRecovery.LinkState::group)
                        .filter(name -> requested.isEmpty() || name.value().equals(requested))
                        .toList();
        if (groups.isEmpty()) {
            throw requested.isEmpty()
                    ? ManagementException.Reason.NOT_FOUND.because(
                            "LINK_WITHOUT_GROUPS", "The DR link does not include any broker group")
                    : ManagementException.Reason.NOT_FOUND.because(
                            "LINK_LACKS_GROUP",
                            "The DR link does not include broker group {0}",
                            requested);
        }
        return groups;
    }

    /**
     * Runs a switchover or failover for all given broker groups concurrently, so that a failure in
     * one group does not delay the others.
     */
    private static List<Report> forEach(
            List<GroupName> groups, Function<GroupName, DisasterRecovery.Transition> procedure) {
        List<Future<DisasterRecovery.Transition>> results;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            results =
                    groups.stream()
                            .map(name -> threads.submit(() -> procedure.apply(name)))
                            .toList();
        }
        List<Report> done =
                results.stream()
                        .filter(result -> result.state() == Future.State.SUCCESS)
                        .map(result -> Report.of(result.resultNow()))
                        .toList();
        List<Throwable> failures =
                results.stream()
                        .filter(result -> result.state() == Future.State.FAILED)
                        .map(Future::exceptionNow)
                        .toList();
        if (failures.isEmpty()) {
            return done;
        }
        Text reasons = Text.join(". ", failures.stream().map(Text::of).distinct().toList());
        Text completed =
                Text.of(
                        "SITE_GROUPS_COMPLETED",
                        "Completed for {0}",
                        done.stream().map(Report::group).toList().toString());
        throw failure(
                done.isEmpty() ? reasons : Text.concat(reasons, ". ", completed),
                failures.getFirst());
    }

    private <T> T withLink(Function<DisasterRecovery, T> work) {
        DisasterRecovery link = recovery.find().orElse(null);
        if (link == null) {
            throw Reason.NOT_FOUND.because(
                    "NO_LINK",
                    "No DR link runs on this node. Pair two sites with 'waystation dr pair'. If"
                        + " they are paired, check that the dr-link plugin runs, and see the node's"
                        + " log");
        }
        try {
            return work.apply(link);
        } catch (WaystationException e) {
            throw failure(Text.of(e), e);
        }
    }

    private static ManagementException failure(Text message, Throwable cause) {
        boolean isRefusal =
                cause instanceof WaystationException e
                        && e.category() == WaystationException.Category.ERROR;
        return new ManagementException(
                isRefusal ? ManagementException.Reason.INVALID : ManagementException.Reason.FAILED,
                message,
                cause);
    }
}
