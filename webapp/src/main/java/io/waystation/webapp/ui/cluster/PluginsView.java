package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.Route;

import io.waystation.management.cluster.plugin.NodePort;
import io.waystation.management.cluster.plugin.PluginActions;
import io.waystation.management.cluster.plugin.PluginExtensions.Offer;
import io.waystation.management.cluster.plugin.PluginPanel;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.cluster.plugin.rollout.ClusterPlugins;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugins;
import io.waystation.management.cluster.plugin.rollout.OptionalPlugins.OptionalPluginStatus;
import io.waystation.management.cluster.plugin.rollout.PluginOverview;
import io.waystation.management.cluster.plugin.rollout.PluginOverview.Entry;
import io.waystation.management.cluster.plugin.rollout.PluginOverview.Source;
import io.waystation.management.monitoring.alert.ClusterSettings;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.Clicks;
import io.waystation.webapp.ui.CurrentUser;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.LiveView;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.Panel;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Shows each node's plugins, and installs an uploaded plugin on all nodes. Also shows the actions
 * and panels of this node's plugins, and the ports of protocol plugins on all nodes.
 */
@Route(value = "plugins", layout = MainLayout.class)
public final class PluginsView extends LiveView<PluginsView.Data> {

    private static final long serialVersionUID = 1;

    /** What the page shows. {@code offers} has only the actions that the user may run. */
    public record Data(
            String node,
            PluginOverview overview,
            List<String> installable,
            List<Offer> offers,
            List<PluginPanel> panels,
            List<NodePort> ports) {}

    private final transient PluginForms forms = new PluginForms(this);
    private final RolloutPanel rollout = new RolloutPanel();
    private final Rows<Entry> rows = new Rows<>(Entry::name);
    private final PluginGrid grid = new PluginGrid(rows);
    private final OptionalPluginList optional = new OptionalPluginList(this);
    private final H3 ofThisNode = new H3();
    private final HorizontalLayout actions = new HorizontalLayout();
    private final PortGrid ports = new PortGrid();
    private final PluginPanels panels = new PluginPanels();
    private transient @Nullable Data shown;

    public PluginsView() {
        super("plugins.title");
        addToBar(button("refresh", this::refresh));
        if (CurrentUser.operatorOrNull() != null && operator().may(Plugins.INSTALL_PLUGIN)) {
            add(new PluginUpload(this, forms::install));
        }
        new RowActions<Entry>(this)
                .add(
                        Plugins.START_PLUGIN,
                        "start-plugin",
                        plugin -> !plugin.notRunningOn().isEmpty(),
                        forms::start)
                .add(
                        Plugins.STOP_PLUGIN,
                        "stop-plugin",
                        plugin -> !plugin.runningOn().isEmpty(),
                        forms::stop)
                .add(
                        Plugins.REMOVE_PLUGIN,
                        "remove-plugin",
                        plugin -> plugin.source() != Source.SHIPPED,
                        forms::remove)
                .appendTo(grid, rows);
        actions.setId("plugin-actions");
        actions.setWrap(true);
        add(rollout, grid, optional, ofThisNode, actions, panels, portsPanel());
    }

    private Panel portsPanel() {
        Panel panel = new Panel(getTranslation("ports.title"), ports);
        panel.setWidthFull();
        if (CurrentUser.operatorOrNull() != null
                && operator().may(ClusterSettings.CHANGE_SETTINGS)) {
            panel.add(button("choose-protocols", () -> Links.open(Links.SETTINGS)));
        }
        return panel;
    }

    private void promptForArguments(Offer offer) {
        Form form = new Form(this, offer.name()).with(new Paragraph(offer.summary()));
        List<TextField> fields =
                offer.parameters().stream().distinct().map(TextField::new).toList();
        for (TextField field : fields) {
            field.setId("argument-" + field.getLabel());
            form.with(field);
        }
        form.open(
                "plugins.preview",
                () ->
                        confirmRun(
                                offer,
                                fields.stream()
                                        .collect(
                                                Collectors.toMap(
                                                        TextField::getLabel,
                                                        TextField::getValue))));
    }

    private void confirmRun(Offer offer, Map<String, String> arguments) {
        PluginActions service = operator().feature(PluginActions.class);
        confirm(
                "run-action",
                offer.name(),
                service.run(offer.plugin(), offer.name(), arguments, true).result(),
                () -> {
                    showInfo(service.run(offer.plugin(), offer.name(), arguments, false).result());
                    refresh();
                });
    }

    @Override
    public Data fetch(Operator operator) {
        List<Offer> offers =
                operator.may(PluginActions.RUN_PLUGIN_ACTION)
                        ? operator.feature(PluginActions.class).list().stream()
                                .filter(offer -> operator.has(offer.role()))
                                .toList()
                        : List.of();
        return new Data(
                operator.feature(ClusterPlugins.class).node(),
                operator.feature(ClusterPlugins.class).overview(),
                operator.feature(OptionalPlugins.class).list().stream()
                        .filter(plugin -> !plugin.installed())
                        .map(OptionalPluginStatus::name)
                        .toList(),
                offers,
                operator.feature(Plugins.class).panels(),
                operator.feature(Plugins.class).ports());
    }

    /** Redraws only the parts that changed, so that a refresh does not replace a clicked button. */
    @Override
    public void show(Data data) {
        Data before = shown;
        shown = data;
        if (before == null || !before.overview().equals(data.overview())) {
            rollout.show(data.overview().rollout());
            rows.show(data.overview().plugins());
        }
        if (before == null || !before.installable().equals(data.installable())) {
            optional.show(data.installable());
        }
        if (before == null || !before.offers().equals(data.offers())) {
            actions.removeAll();
            for (Offer offer : data.offers()) {
                actions.add(
                        new Button(
                                offer.plugin() + ": " + offer.name(),
                                Clicks.once(() -> promptForArguments(offer))));
            }
        }
        if (before == null || !before.panels().equals(data.panels())) {
            panels.show(data.panels());
        }
        ofThisNode.setText(getTranslation("plugins.ofThisNode", data.node()));
        ofThisNode.setVisible(!data.offers().isEmpty() || !data.panels().isEmpty());
        ports.setItems(data.ports());
    }
}
