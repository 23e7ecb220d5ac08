package io.waystation.management.recovery.site;

import io.waystation.internal.site.LogPoint;
import io.waystation.internal.site.SiteAuthority;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.site.SiteGroups;
import io.waystation.internal.site.SiteRole;
import io.waystation.management.Dynamic;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.recovery.transfer.BridgeSection;
import io.waystation.spi.GroupName;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Finds the read-only copies of groups that are no longer mirrored, and makes them writable.
 * Thread-safe; methods block.
 */
public final class FormerCopies {
    private static final NodeCall<String, Copies> LIST =
            new NodeCall<>("dr.copies", String.class, Copies.class).readOnly();
    private static final NodeCall<String, String> DETACH =
            new NodeCall<>("dr.detach", String.class, String.class);
    private static final long COMMIT_S_MAX = 10;

    /** A replica on the responding node whose log another site has written. */
    record Copy(String group, String primary, boolean isMaster) {}

    record Copies(List<Copy> copies) {}

    private final SitePlan plan;
    private final NodeCalls calls;
    private final KeyValueCache shared;
    private final boolean stopsBridges;
    private final Map<String, String> masters = new TreeMap<>();

    /** Asks the reachable nodes for their copies of a group, or of all groups if it is empty. */
    FormerCopies(LocalSite local, String group) {
        calls = local.calls();
        shared = local.shared();
        SiteLedger ledger = local.refresh();
        Map<String, String> primaries = new TreeMap<>();
        for (String node : local.nodes().stream().filter(calls::isReachable).toList()) {
            for (Copy copy : calls.call(node, LIST, group).copies()) {
                if (!ledger.configuration().links(new GroupName(copy.group()))) {
                    primaries.put(copy.group(), copy.primary());
                    if (copy.isMaster()) {
                        masters.put(copy.group(), node);
                    }
                }
            }
        }
        List<SitePlan.Step> steps = new ArrayList<>();
        List<Text> obstacles = new ArrayList<>();
        primaries.forEach((name, primary) -> {
            steps.add(SitePlan.Kind.PROMOTE_COPY.with(name, primary));
            if (!masters.containsKey(name)) {
                obstacles.add(
                        Text.of(
                                "PROMOTION_NO_MASTER",
                                "Group {0} has no master at this site. See 'waystation"
                                        + " cluster status'",
                                name));
            }
        });
        if (steps.isEmpty()) {
            obstacles.add(
                    Text.of(
                            "NO_FORMER_COPY",
                            "This site has no such read-only copy. For a mirrored group, use a"
                                    + " switchover or a failover"));
        }
        // They would take messages from a remote broker that the other site still serves.
        stopsBridges =
                local.possibleJmsHomes().stream().anyMatch(primaries::containsKey)
                        && BridgeSection.hasBridges(shared.current().values());
        if (stopsBridges) {
            steps.add(SitePlan.Kind.STOP_BRIDGES.with());
        }
        plan = new SitePlan(steps, obstacles);
    }

    /** Responds to the other nodes of this site. */
    public static void serve(NodeCalls calls, Dynamic<SiteGroups> groups) {
        calls.serve(
                LIST,
                group ->
                        new Copies(
                                replicas(groups, group).stream()
                                        .flatMap(replica -> describe(replica).stream())
                                        .toList()));
        calls.serve(
                DETACH,
                group -> {
                    detach(
                            replicas(groups, group).stream()
                                    .findFirst()
                                    .orElseThrow(() ->
                                            ManagementException.notFound("broker group", group)));
                    return group;
                });
    }

    private static List<SiteGroup> replicas(Dynamic<SiteGroups> groups, String group) {
        return groups.find().stream()
                .flatMap(all -> all.list().stream())
                .filter(replica -> group.isEmpty() || replica.name().value().equals(group))
                .toList();
    }

    private static Optional<Copy> describe(SiteGroup replica) {
        return replica.status()
                .filter(status ->
                        status.role() != SiteRole.PRIMARY && status.role() != SiteRole.UNLINKED)
                .map(status ->
                        new Copy(
                                replica.name().value(),
                                status.epoch().primary(),
                                status.isMaster()));
    }

    private static void detach(SiteGroup replica) {
        try {
            SiteAuthority authority = LocalSite.translate(replica::authority);
            LogPoint _ =
                    authority
                            .detach()
                            .thenCompose(_ -> authority.awaitWritable())
                            .get(COMMIT_S_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | InterruptedException e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            Text cause =
                    e.getCause() == null
                            ? Text.of("PROMOTION_UNCONFIRMED", "no confirmation")
                            : Text.of(e.getCause());
            throw Reason.FAILED
                    .because(
                            "PROMOTION_IN_DOUBT",
                            "Group {0} may still be read-only ({1}). Repeat the promotion",
                            replica.name(),
                            cause)
                    .causedBy(e);
        }
    }

    SitePlan plan() {
        return plan;
    }

    /** Carries out the plan. After a failure, a new plan has the remaining groups. */
    SitePlan promote() {
        SitePlan checked = plan.checked();
        if (stopsBridges) {
            shared.change(now -> BridgeSection.stopped(now.values()));
        }
        masters.forEach((group, node) -> {
            String _ = calls.call(node, DETACH, group);
        });
        return checked;
    }
}
