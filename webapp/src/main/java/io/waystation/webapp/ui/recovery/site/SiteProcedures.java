package io.waystation.webapp.ui.recovery.site;

import io.waystation.management.recovery.site.FailoverLoss;
import io.waystation.management.recovery.site.Sites;
import io.waystation.management.recovery.site.Sites.Link;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Formats;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Confirms and runs a switchover, failover or reseed.
 *
 * @param links the groups to which the procedure applies: one, or all
 */
record SiteProcedures(ConsoleView view, List<Link> links) {
    void switchOver() {
        Sites sites = view.operator().feature(Sites.class);
        withTarget(
                Link::mirror,
                site ->
                        confirm(
                                "switchover",
                                site,
                                text("switchoverHelp", links.getFirst().primary()),
                                () -> sites.switchover(site, scope())));
    }

    void failOver() {
        Sites sites = view.operator().feature(Sites.class);
        List<Sites.SiteNode> nodes = sites.nodes();
        withTarget(
                link -> survivor(link, nodes),
                site ->
                        confirm(
                                "failover",
                                site,
                                describe(sites.failoverLoss(site, scope())),
                                () -> sites.failover(site, scope())));
    }

    void reseed() {
        Sites sites = view.operator().feature(Sites.class);
        Link link = links.getFirst();
        confirm(
                "reseed",
                link.mirror(),
                text("reseedHelp", link.primary()),
                () -> sites.reseed(link.mirror(), link.group()));
    }

    /**
     * Returns whether a failover has anything to do. The primary itself is a target only while it
     * refuses clients, in which case the link advises that.
     */
    static boolean mayFailOver(Link link, List<Sites.SiteNode> nodes) {
        return survivor(link, nodes).equals(link.primary())
                ? link.detail().toString().contains("dr failover --to " + link.primary())
                : !link.state().equals("mirroring");
    }

    static boolean maySwitchOver(Link link) {
        return !link.state().equals("disconnected");
    }

    /** Returns the mirror site, unless only the primary site has a master for the group. */
    private static String survivor(Link link, List<Sites.SiteNode> nodes) {
        List<String> running =
                nodes.stream()
                        .filter(node -> node.masterOf().contains(link.group()))
                        .map(Sites.SiteNode::site)
                        .toList();
        return running.isEmpty() || running.contains(link.mirror())
                ? link.mirror()
                : running.getFirst();
    }

    private String describe(FailoverLoss loss) {
        List<String> sentences = new ArrayList<>();
        if (loss.lastContactMs() > 0) {
            sentences.add(
                    text(
                            loss.messages() == 0 ? "failoverLossSince" : "failoverLoss",
                            Formats.unbroken(Formats.time(loss.lastContactMs())),
                            Formats.duration(System.currentTimeMillis() - loss.lastContactMs()),
                            loss.messages()));
        }
        if (loss.messages() > 0 && loss.lagMs() > 0) {
            sentences.add(text("failoverLag", Formats.duration(loss.lagMs())));
        }
        if (!loss.unknownGroups().isEmpty()) {
            sentences.add(text("failoverLossUnknown", String.join(", ", loss.unknownGroups())));
        }
        sentences.add(text(loss.lossless() ? "failoverLossless" : "failoverQuarantine"));
        sentences.add(text("failoverHelp"));
        return String.join(" ", sentences);
    }

    private void withTarget(Function<Link, String> target, Consumer<String> work) {
        List<String> targets = links.stream().map(target).distinct().toList();
        if (targets.size() == 1) {
            work.accept(targets.getFirst());
        } else {
            view.showInfo(text(targets.isEmpty() ? "none" : "differentTargets"));
        }
    }

    /** Returns the group argument of a procedure, which is empty for all groups. */
    private String scope() {
        return links.size() == 1 ? links.getFirst().group() : "";
    }

    private void confirm(String procedure, String site, String consequence, Runnable work) {
        String groups = links.stream().map(Link::group).collect(Collectors.joining(", "));
        view.confirm(
                procedure,
                text(procedure, groups, site),
                consequence,
                () -> view.inBackground(work, text(procedure + "Done")));
    }

    private String text(String key, Object... arguments) {
        return view.getTranslation("sites." + key, arguments);
    }
}
