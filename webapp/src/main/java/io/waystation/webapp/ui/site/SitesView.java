package io.waystation.webapp.ui.site;

import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.icon.VaadinIcon;
import com.vaadin.flow.router.Route;

import io.waystation.management.Action;
import io.waystation.management.service.Operator;
import io.waystation.management.site.SitePairing;
import io.waystation.management.site.Sites;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.MenuEntry;
import io.waystation.webapp.ui.Rows;

import java.util.List;
import java.util.function.BiConsumer;

/**
 * Shows the disaster-recovery link between two sites, and runs pairing, switchover, failover and
 * reseed.
 */
@Route(value = "sites", layout = MainLayout.class)
@MenuEntry(
        section = MenuEntry.Section.DATA,
        order = 10,
        icon = VaadinIcon.GLOBE,
        title = "sites.title")
public final class SitesView extends LiveView<SitesView.Snapshot> {
    private static final long serialVersionUID = 1;

    private final DataGrid<Sites.Link> grid = new DataGrid<>();
    private final Rows<Sites.Link> links = new Rows<>(Sites.Link::group);

    private final SitesPicture picture = new SitesPicture();

    /** The site links and nodes that the page displays. */
    public record Snapshot(List<Sites.Link> links, List<Sites.SiteNode> nodes) {}

    public SitesView() {
        super("sites.title");
        configureGrid();
        action(SitePairing.PAIR_SITES, "pair-sites", new PairingDialogs(this)::pair);
        action(SitePairing.PAIR_SITES, "join-sites", new PairingDialogs(this)::join);
        offer(
                Sites.SWITCH_OVER,
                "switchover",
                (sites, link) -> sites.switchover(link.mirror(), link.group()));
        action(
                Sites.FAIL_OVER,
                "failover",
                () -> withSelected(links.selectedIn(grid), this::failOver));
        offer(
                Sites.RESEED_MIRROR,
                "reseed",
                (sites, link) -> sites.reseed(link.mirror(), link.group()));
        add(new Paragraph(getTranslation("sites.help")), picture, grid);
    }

    private void configureGrid() {
        grid.setId("links");
        grid.setItems(links);
        grid.whenEmpty("sites.none");
        grid.addColumn(Sites.Link::group).setHeader(getTranslation("overview.group"));
        grid.addColumn(link -> link.primary() + " → " + link.mirror())
                .setHeader(getTranslation("sites.direction"));
        grid.addColumn(link -> getTranslation("sites.state." + link.state()))
                .setHeader(getTranslation("overview.state"));
        grid.addColumn(this::lag).setHeader(getTranslation("sites.lag"));
        grid.addColumn(Sites.Link::detail).setHeader(getTranslation("sites.detail"));
        autoSizeColumns(grid);
    }

    private String lag(Sites.Link link) {
        return link.lagBytes() < 0
                ? "?"
                : getTranslation(
                        "sites.lagValue",
                        link.lagMessages(),
                        link.lagBytes(),
                        link.lagSeconds() < 0 ? "?" : link.lagSeconds());
    }

    private void offer(Action action, String id, BiConsumer<Sites, Sites.Link> procedure) {
        action(
                action,
                id,
                () ->
                        withSelected(
                                links.selectedIn(grid),
                                link -> confirmProcedure(id, link, procedure)));
    }

    private void confirmProcedure(
            String id, Sites.Link link, BiConsumer<Sites, Sites.Link> procedure) {
        Sites sites = operator().sites();
        confirm(
                getTranslation("sites." + id, link.group(), link.mirror()),
                getTranslation("sites." + id + "Help", link.primary(), lag(link)),
                () ->
                        inBackground(
                                () -> procedure.accept(sites, link),
                                getTranslation("sites." + id + "Done")));
    }

    /**
     * Asks for confirmation and then fails the broker group over. The target is the mirror site,
     * unless only the primary site has a master for the group.
     */
    private void failOver(Sites.Link link) {
        Sites sites = operator().sites();
        List<String> running =
                sites.nodes().stream()
                        .filter(node -> node.masterOf().contains(link.group()))
                        .map(Sites.SiteNode::site)
                        .toList();
        String site =
                running.isEmpty() || running.contains(link.mirror())
                        ? link.mirror()
                        : running.getFirst();
        Sites.FailoverPreview preview = sites.previewFailover(site, link.group()).getFirst();
        confirm(
                getTranslation("sites.failover", link.group(), site),
                getTranslation(
                        "sites.failoverHelp",
                        site,
                        figure(preview.position()),
                        figure(preview.lostMessages())),
                () ->
                        inBackground(
                                () -> sites.failover(site, link.group()),
                                getTranslation("sites.failoverDone")));
    }

    private String figure(long value) {
        return value < 0 ? getTranslation("sites.unknown") : Long.toString(value);
    }

    @Override
    public Snapshot fetch(Operator operator) {
        Sites sites = operator.sites();
        return sites.isLinked()
                ? new Snapshot(sites.status(), sites.nodes())
                : new Snapshot(List.of(), List.of());
    }

    @Override
    public void show(Snapshot snapshot) {
        links.show(snapshot.links);
        picture.show(snapshot.nodes, snapshot.links, this::lag);
    }
}
