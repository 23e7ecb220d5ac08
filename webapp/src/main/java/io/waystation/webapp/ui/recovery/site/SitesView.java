package io.waystation.webapp.ui.recovery.site;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.router.Route;

import io.waystation.management.Action;
import io.waystation.management.recovery.site.PairingProgress;
import io.waystation.management.recovery.site.SiteChanges;
import io.waystation.management.recovery.site.SiteDifference;
import io.waystation.management.recovery.site.SiteOverview;
import io.waystation.management.recovery.site.SiteOverview.State;
import io.waystation.management.recovery.site.SitePairing;
import io.waystation.management.recovery.site.Sites;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;
import io.waystation.webapp.ui.picture.Diagram;
import io.waystation.webapp.ui.picture.ReplicationPicture;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Shows the link between two sites, and offers the actions that its current state allows. */
@Route(value = "sites", layout = MainLayout.class)
public final class SitesView extends LiveView<SitesView.Snapshot> {
    private static final long serialVersionUID = 1;

    private final Paragraph summary = new Paragraph();
    private final PairingPanel pairing = new PairingPanel();
    private final DifferencesPanel differences =
            new DifferencesPanel(button("confirm-ca", () -> new ChangeDialogs(this).confirmCa()));
    private final ReplicationPicture picture = new ReplicationPicture("sites-picture");
    private final DataGrid<Sites.Link> grid = new DataGrid<>();
    private final Rows<Sites.Link> links = new Rows<>(Sites.Link::group);
    private final LinkSettingsPanel settings = new LinkSettingsPanel();
    private final transient List<Offer> offers = new ArrayList<>();
    private transient List<Sites.SiteNode> nodes = List.of();

    /** What the page displays. */
    public record Snapshot(
            SiteOverview overview,
            PairingProgress pairing,
            List<Sites.Link> links,
            List<Sites.SiteNode> nodes,
            List<SiteDifference> differences) {}

    /** A button that is shown to users who may run its action, in the states where it applies. */
    private record Offer(Button button, Action action, Predicate<SiteOverview> applies) {}

    public SitesView() {
        super("sites.title");
        configureGrid();
        offerPairing();
        offerProcedures();
        offerChanges();
        picture.addClassName("panel");
        summary.setId("sites-summary");
        add(summary, pairing, differences, picture, grid, settings);
    }

    private void configureGrid() {
        grid.setId("links");
        grid.setItems(links);
        grid.setAllRowsVisible(true);
        grid.addThemeName("wrap-cell-content");
        grid.whenEmpty("sites.none");
        grid.text("overview.group", Sites.Link::group).setFlexGrow(0);
        grid.text("sites.direction", link -> link.primary() + " → " + link.mirror()).setFlexGrow(0);
        // Automatic widths would be measured only once, and would clip a later, longer state.
        grid.badge("overview.state", LinkLabels::state)
                .setAutoWidth(false)
                .setWidth("9rem")
                .setFlexGrow(0);
        grid.badge("sites.mode", LinkLabels::mode)
                .setAutoWidth(false)
                .setWidth("10.5rem")
                .setFlexGrow(0);
        grid.badge("sites.loss", LinkLabels::loss).setFlexGrow(0);
        grid.text("sites.detail", LinkLabels::detail).setAutoWidth(false).setWidth("14rem");
    }

    private void offerPairing() {
        PairingDialogs dialogs = new PairingDialogs(this);
        Action pair = SitePairing.PAIR_SITES;
        addToBar(
                offer(pair, "pair-sites", in(State.UNPAIRED), dialogs::pair),
                offer(pair, "join-sites", in(State.UNPAIRED), dialogs::join),
                offer(pair, "reissue-token", SitesView::awaitsToken, dialogs::reissue));
    }

    private static boolean awaitsToken(SiteOverview overview) {
        return overview.state() == State.PAIRING || overview.cancellable();
    }

    private void offerProcedures() {
        Predicate<Sites.Link> maySwitch = SiteProcedures::maySwitchOver;
        Predicate<Sites.Link> mayFail = link -> SiteProcedures.mayFailOver(link, nodes);
        addToBar(
                offer(
                        Sites.SWITCH_OVER,
                        "switchover",
                        forAny(maySwitch),
                        () -> forAll().switchOver()),
                offer(Sites.FAIL_OVER, "failover", forAny(mayFail), () -> forAll().failOver()));
        new RowActions<Sites.Link>(this)
                .addToMenu(
                        Sites.SWITCH_OVER,
                        "switchover",
                        maySwitch,
                        link -> forOne(link).switchOver())
                .addToMenu(Sites.FAIL_OVER, "failover", mayFail, link -> forOne(link).failOver())
                .addToMenu(Sites.RESEED_MIRROR, "reseed", link -> forOne(link).reseed())
                .addToMenu(
                        SiteChanges.CHANGE_SITES,
                        "group-mode",
                        link -> new ChangeDialogs(this).changeGroup(link.group()))
                .appendTo(grid, links);
    }

    private Predicate<SiteOverview> forAny(Predicate<Sites.Link> applies) {
        return _ -> links.getItems().stream().anyMatch(applies);
    }

    private SiteProcedures forAll() {
        return new SiteProcedures(this, List.copyOf(links.getItems()));
    }

    private SiteProcedures forOne(Sites.Link link) {
        return new SiteProcedures(this, List.of(link));
    }

    private void offerChanges() {
        ChangeDialogs dialogs = new ChangeDialogs(this);
        Predicate<SiteOverview> paired = in(State.PAIRED);
        Action change = SiteChanges.CHANGE_SITES;
        Action unpair = SiteChanges.UNPAIR_SITES;
        addToBar(
                offer(unpair, "promote-copies", SitesView::mayHaveCopies, dialogs::promoteCopies),
                offer(
                        unpair,
                        "cancel-pairing",
                        in(State.PAIRING),
                        () -> dialogs.unpair("cancel-pairing")),
                offer(
                        unpair,
                        "leave-witness",
                        in(State.WITNESS),
                        () -> dialogs.unpair("leave-witness")));
        settings.addButtons(
                offer(change, "link-settings", paired, dialogs::changeSettings),
                offer(change, "cancel-change", SiteOverview::cancellable, dialogs::cancelChange),
                offer(SiteChanges.ROTATE_LINK_KEY, "rotate-link-key", paired, dialogs::rotateKey),
                offer(SiteChanges.CONTINUE_ALONE, "continue-alone", paired, dialogs::continueAlone),
                offer(unpair, "unpair", paired, () -> dialogs.unpair("unpair")));
    }

    private static boolean mayHaveCopies(SiteOverview overview) {
        return !overview.site().isEmpty()
                && overview.groups().stream().anyMatch(group -> !group.mirrored());
    }

    private static Predicate<SiteOverview> in(State state) {
        return overview -> overview.state() == state;
    }

    private Button offer(
            Action action, String id, Predicate<SiteOverview> applies, Runnable onClick) {
        Button button = button(id, onClick);
        button.setVisible(false);
        offers.add(new Offer(button, action, applies));
        return button;
    }

    @Override
    public Snapshot fetch(Operator operator) {
        SiteOverview overview = operator.feature(SiteChanges.class).overview();
        PairingProgress progress = operator.feature(SitePairing.class).progress();
        Sites sites = operator.feature(Sites.class);
        return overview.state() == State.PAIRED && sites.isLinked()
                ? new Snapshot(
                        overview,
                        progress,
                        sites.status(),
                        sites.nodes(),
                        operator.feature(SiteChanges.class).differences())
                : new Snapshot(overview, progress, List.of(), List.of(), List.of());
    }

    @Override
    public void show(Snapshot snapshot) {
        SiteOverview overview = snapshot.overview;
        nodes = snapshot.nodes;
        links.show(snapshot.links);
        summary.setText(
                getTranslation(
                        "sites.summary." + overview.state(),
                        overview.site(),
                        overview.otherSite()));
        for (Offer offer : offers) {
            offer.button.setVisible(operator().may(offer.action) && offer.applies.test(overview));
        }
        pairing.show(snapshot.pairing, isOutage(snapshot));
        differences.show(snapshot.differences, operator().may(SiteChanges.CONFIRM_SITE_CA));
        picture.show(Diagram.ofSites(overview.site(), snapshot.nodes, snapshot.links));

        grid.setVisible(overview.state() == State.PAIRED);
        settings.show(overview);
    }

    /**
     * Returns whether groups that were linked have lost contact, which no pairing step explains.
     */
    private static boolean isOutage(Snapshot snapshot) {
        return snapshot.links.stream()
                .anyMatch(link -> link.epoch() > 0 && link.state().equals("disconnected"));
    }
}
