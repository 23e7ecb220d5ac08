package io.waystation.webapp.ui.site;

import io.waystation.management.site.Sites;
import io.waystation.management.site.Sites.Link;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Formats;

import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Confirms and runs a switchover, failover or reseed. The first two apply to all groups if none is
 * selected and all would move to the same site.
 */
record SiteProcedures(
        ConsoleView view, Supplier<List<Link>> all, Supplier<Optional<Link>> selected) {
    void switchOver() {
        Sites sites = view.operator().sites();
        withTarget(
                Link::mirror,
                (site, links) ->
                        confirm(
                                "switchover",
                                site,
                                links,
                                text("switchoverHelp", links.getFirst().primary()),
                                () -> sites.switchover(site, scope(links))));
    }

    void failOver() {
        Sites sites = view.operator().sites();
        List<Sites.SiteNode> nodes = sites.nodes();
        withTarget(
                link -> survivor(link, nodes),
                (site, links) ->
                        confirm(
                                "failover",
                                site,
                                links,
                                text("failoverHelp")
                                        + " "
                                        + losses(sites.previewFailover(site, scope(links)), links),
                                () -> sites.failover(site, scope(links))));
    }

    void reseed() {
        Sites sites = view.operator().sites();
        view.withSelected(
                selected.get(),
                link ->
                        confirm(
                                "reseed",
                                link.mirror(),
                                List.of(link),
                                text("reseedHelp", link.primary()),
                                () -> sites.reseed(link.mirror(), link.group())));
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

    private String losses(List<Sites.FailoverPreview> previews, List<Link> links) {
        return previews.stream()
                .map(
                        preview ->
                                isLossless(preview, links)
                                        ? text("failoverLossless", preview.group())
                                        : text(
                                                "failoverLoss",
                                                preview.group(),
                                                figure(preview.position()),
                                                figure(preview.lostMessages())))
                .collect(Collectors.joining(" "));
    }

    private static boolean isLossless(Sites.FailoverPreview preview, List<Link> links) {
        return links.stream()
                .anyMatch(
                        link ->
                                link.group().equals(preview.group())
                                        && link.mirror().equals(preview.site())
                                        && link.failoverLoss().equals("none"));
    }

    private String figure(long value) {
        return value < 0 ? text("unknown") : Formats.number(value);
    }

    private void withTarget(Function<Link, String> target, BiConsumer<String, List<Link>> work) {
        List<Link> links = selected.get().map(List::of).orElseGet(all);
        List<String> targets = links.stream().map(target).distinct().toList();
        view.withSelected(
                targets.size() == 1 ? Optional.of(targets.getFirst()) : Optional.<String>empty(),
                site -> work.accept(site, links));
    }

    /** Returns the group argument of a procedure, which is empty for all groups. */
    private static String scope(List<Link> links) {
        return links.size() == 1 ? links.getFirst().group() : "";
    }

    private void confirm(
            String procedure, String site, List<Link> links, String consequence, Runnable work) {
        String groups = links.stream().map(Link::group).collect(Collectors.joining(", "));
        view.confirm(
                text(procedure, groups, site),
                consequence,
                () -> view.inBackground(work, text(procedure + "Done")));
    }

    private String text(String key, Object... arguments) {
        return view.getTranslation("sites." + key, arguments);
    }
}
