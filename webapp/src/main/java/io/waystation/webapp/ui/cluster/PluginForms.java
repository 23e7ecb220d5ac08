package io.waystation.webapp.ui.cluster;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.cluster.plugin.rollout.ClusterPlugins;
import io.waystation.management.cluster.plugin.rollout.PluginOverview.Entry;
import io.waystation.management.cluster.plugin.rollout.PluginOverview.Source;
import io.waystation.management.cluster.plugin.rollout.RolloutPlan;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;

import java.util.List;

/** The dialogs of {@link PluginsView}. */
record PluginForms(ConsoleView view) {

    /** Shows the details of an uploaded jar and asks for confirmation before installing it. */
    void install(byte[] jar) {
        ClusterPlugins cluster = view.operator().feature(ClusterPlugins.class);
        RolloutPlan plan = cluster.previewInstall(jar);
        PluginFile file = plan.file();
        Paragraph sum = new Paragraph("SHA-256 " + file.sha256());
        sum.setId("sha256");
        Paragraph imports = text("plugins.imports", String.join(", ", file.importedPackages()));
        imports.setVisible(!file.importedPackages().isEmpty());
        Checkbox allowsDowntime =
                new Checkbox(
                        view.getTranslation(
                                "plugins.allowDowntime", String.join(", ", plan.degraded())));
        allowsDowntime.setId("allow-downtime");
        allowsDowntime.setVisible(!plan.degraded().isEmpty());
        Component effect = new Div(describe(plan), allowsDowntime);
        Paragraph localEffect = text("plugins.onlyThisNodeHelp");
        Checkbox isLocal = onlyThisNode(effect, localEffect);
        new Form(view, view.getTranslation("plugins.install", file.symbolicName(), file.version()))
                .wide()
                .with(sum, imports)
                .with(effect, localEffect, isLocal)
                .open(
                        "button.install",
                        () -> {
                            if (isLocal.getValue()) {
                                view.operator().feature(Plugins.class).install(jar);
                                view.showInfo(
                                        view.getTranslation("plugins.installed", cluster.node()));
                            } else {
                                boolean allowDowntime = allowsDowntime.getValue();
                                plan.check(allowDowntime);
                                view.inBackground(
                                        () -> cluster.install(jar, allowDowntime), view::refresh);
                            }
                        });
    }

    private Component describe(RolloutPlan plan) {
        Div effect = new Div();
        effect.setId("preview");
        for (Text obstacle : plan.obstacles()) {
            Paragraph problem = new Paragraph(ErrorMessages.translate(obstacle));
            problem.addClassName("problem");
            effect.add(problem);
        }
        if (plan.obstacles().isEmpty()) {
            list(effect, "plugins.allNodes", plan.nodes());
            list(effect, "plugins.deferred", plan.deferred());
            list(effect, "plugins.groups", plan.groups());
        }
        return effect;
    }

    private void list(Div parent, String key, List<String> names) {
        if (!names.isEmpty()) {
            parent.add(text(key, String.join(", ", names)));
        }
    }

    void start(Entry plugin) {
        ClusterPlugins cluster = view.operator().feature(ClusterPlugins.class);
        view.inBackground(() -> cluster.start(plugin.name(), plugin.notRunningOn()), view::refresh);
    }

    void stop(Entry plugin) {
        ClusterPlugins cluster = view.operator().feature(ClusterPlugins.class);
        CheckboxGroup<String> nodes = new CheckboxGroup<>(view.getTranslation("plugins.stopOn"));
        nodes.setId("nodes");
        nodes.setItems(plugin.runningOn());
        if (plugin.runningOn().size() == 1) {
            nodes.select(plugin.runningOn());
        }
        new Form(view, view.getTranslation("plugins.stop", plugin.name()))
                .with(nodes, text("plugins.stopHelp"))
                .require(nodes)
                .destructive()
                .open(
                        "button.stop-plugin",
                        () -> {
                            List<String> chosen = nodes.getValue().stream().sorted().toList();
                            view.inBackground(
                                    () -> cluster.stop(plugin.name(), chosen), view::refresh);
                        });
    }

    void remove(Entry plugin) {
        Plugins local = view.operator().feature(Plugins.class);
        boolean isOptional = plugin.source() == Source.OPTIONAL;
        Paragraph effect = text(isOptional ? "plugins.removeOptionalHelp" : "plugins.removeHelp");
        Paragraph localEffect = text("plugins.removeHereHelp");
        Checkbox isLocal = onlyThisNode(effect, localEffect);
        isLocal.setVisible(!isOptional);
        new Form(view, view.getTranslation("plugins.remove", plugin.name()))
                .with(effect, localEffect, isLocal)
                .destructive()
                .open(
                        "button.remove-plugin",
                        () -> {
                            if (isLocal.getValue()) {
                                local.remove(local.find(plugin.name()));
                            } else {
                                view.operator().feature(ClusterPlugins.class).remove(plugin.name());
                            }
                        });
    }

    /** Creates the checkbox that chooses between the two effects, and shows the chosen one. */
    private Checkbox onlyThisNode(Component onAllNodes, Component onThisNode) {
        Checkbox box =
                new Checkbox(
                        view.getTranslation(
                                "plugins.onlyThisNode",
                                view.operator().feature(ClusterPlugins.class).node()));
        box.setId("only-this-node");
        onThisNode.setVisible(false);
        box.addValueChangeListener(event -> {
            onAllNodes.setVisible(!event.getValue());
            onThisNode.setVisible(event.getValue());
        });
        return box;
    }

    private Paragraph text(String key, Object... arguments) {
        return new Paragraph(view.getTranslation(key, arguments));
    }
}
