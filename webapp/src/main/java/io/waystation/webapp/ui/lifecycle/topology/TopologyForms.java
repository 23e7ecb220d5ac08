package io.waystation.webapp.ui.lifecycle.topology;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.HasLabel;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.html.H3;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.lifecycle.setup.NodeReplacement;
import io.waystation.management.lifecycle.topology.GroupLifecycle;
import io.waystation.management.lifecycle.topology.InstalledStrategy;
import io.waystation.management.lifecycle.topology.NodeLifecycle;
import io.waystation.management.lifecycle.topology.TopologyPlan;
import io.waystation.management.lifecycle.topology.TopologyReport;
import io.waystation.management.lifecycle.topology.TopologyReport.GroupEntry;
import io.waystation.management.lifecycle.topology.TopologyReport.NodeEntry;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.PlanForm;
import io.waystation.webapp.ui.WholeNumberField;
import io.waystation.webapp.ui.lifecycle.setup.JoinTokenPanel;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The dialogs that create, change and remove broker groups and nodes. Callers must hold the session
 * lock.
 */
public final class TopologyForms {
    private static final Set<String> IRREVERSIBLE = Set.of("delete-broker-group", "decommission");

    private final ConsoleView view;
    private final GroupLifecycle groups;
    private final NodeLifecycle nodes;

    public TopologyForms(ConsoleView view) {
        this.view = view;
        groups = view.operator().feature(GroupLifecycle.class);
        nodes = view.operator().feature(NodeLifecycle.class);
    }

    public void createGroup() {
        TopologyReport topology = nodes.topology();
        TextField nameField = labelled(new TextField(), "name");
        nameField.setValue(groups.freeName());
        CheckboxGroup<String> membersField = labelled(new CheckboxGroup<>(), "members");
        membersField.setItems(topology.nodes().stream().map(NodeEntry::id).toList());
        membersField.setHelperText(view.getTranslation("topology.automatic"));
        Select<String> strategyField = labelled(new Select<>(), "strategy");
        List<String> strategies =
                groups.strategies().stream().map(InstalledStrategy::name).toList();
        strategyField.setItems(strategies);
        strategyField.setValue(strategies.isEmpty() ? "" : strategies.getFirst());
        IntegerField portField = portField();
        open(
                "create-broker-group",
                List.of(nameField, membersField, strategyField, portField),
                () -> {
                    String name = nameField.getValue().strip();
                    List<String> members = membersField.getValue().stream().sorted().toList();
                    String strategy = strategyField.getValue();
                    int port = portField.getOptionalValue().orElse(0);
                    return request(
                            () -> groups.previewCreate(name, members, strategy, port),
                            () -> groups.create(name, members, strategy, port));
                });
    }

    public void spreadTopics(GroupEntry group) {
        open(
                "spread-topics",
                List.of(subject("overview.group", group.name())),
                () ->
                        request(
                                () -> groups.previewSpreadTopics(group.name()),
                                () -> groups.spreadTopics(group.name())));
    }

    public void movePort(GroupEntry group) {
        IntegerField field = portField();
        open(
                "move-port",
                List.of(subject("overview.group", group.name()), field),
                () -> {
                    int port = field.getOptionalValue().orElse(0);
                    return request(
                            () -> groups.previewMovePort(group.name(), port),
                            () -> groups.movePort(group.name(), port));
                });
    }

    public void deleteGroup(GroupEntry group) {
        Checkbox field = labelled(new Checkbox(), "force");
        open(
                "delete-broker-group",
                List.of(subject("overview.group", group.name()), field),
                () -> {
                    boolean force = field.getValue();
                    return request(
                            () -> groups.previewDelete(group.name(), force),
                            () -> groups.delete(group.name(), force));
                });
    }

    public void changeNode(NodeEntry node) {
        TextField zoneField = labelled(new TextField(), "zone");
        zoneField.setValue(node.zone());
        CheckboxGroup<String> rolesField = labelled(new CheckboxGroup<>(), "roles");
        rolesField.setItems(NodeLifecycle.ROLES);
        rolesField.select(node.roles());
        open(
                "change-node",
                List.of(subject("nodes.node", node.id()), zoneField, rolesField),
                () -> {
                    String zone = zoneField.getValue();
                    List<String> roles =
                            NodeLifecycle.ROLES.stream().filter(rolesField::isSelected).toList();
                    return request(
                            () -> nodes.previewChange(node.id(), zone, roles),
                            () -> nodes.change(node.id(), zone, roles));
                });
    }

    public void decommission(NodeEntry node) {
        Select<String> field = labelled(new Select<>(), "replacement");
        field.setItems(
                nodes.topology().nodes().stream()
                        .map(NodeEntry::id)
                        .filter(id -> !id.equals(node.id()))
                        .toList());
        field.setHelperText(view.getTranslation("topology.automatic"));
        open(
                "decommission",
                List.of(subject("nodes.node", node.id()), field),
                () -> {
                    String replacement = field.getOptionalValue().orElse("");
                    return request(
                            () -> nodes.previewDecommission(node.id(), replacement),
                            () -> nodes.decommission(node.id(), replacement));
                });
    }

    /** Previews the replacement of a lost node, and then shows the new machine's join token. */
    public void replace(String node) {
        NodeReplacement replacement = view.operator().feature(NodeReplacement.class);
        new PlanForm(view, "replace-node", subject("nodes.node", node))
                .destructive()
                .open(
                        () ->
                                new PlanForm.Request<>(
                                        () -> PlanForm.Plan.of(view, replacement.preview(node)),
                                        () -> replacement.replace(node)),
                        token ->
                                new Form(view, view.getTranslation("button.replace-node"))
                                        .wide()
                                        .with(
                                                subject("nodes.node", node),
                                                JoinTokenPanel.replacing(view, token.joinToken()))
                                        .show("button.close"));
    }

    public void confirmSettings(String node) {
        open(
                "confirm-settings",
                List.of(subject("nodes.node", node)),
                () ->
                        request(
                                () -> nodes.previewConfirmSettings(node),
                                () -> nodes.confirmSettings(node)));
    }

    private void open(
            String action,
            List<Component> fields,
            Supplier<PlanForm.Request<TopologyPlan>> request) {
        PlanForm form = new PlanForm(view, action, fields.toArray(Component[]::new));
        (IRREVERSIBLE.contains(action) ? form.destructive() : form)
                .open(request, _ -> view.showInfo(view.getTranslation("topology.done." + action)));
    }

    private PlanForm.Request<TopologyPlan> request(
            Supplier<TopologyPlan> preview, Supplier<TopologyPlan> apply) {
        return new PlanForm.Request<>(() -> PlanForm.Plan.of(view, preview.get()), apply);
    }

    /** Names the group or node on which a dialog acts. */
    private H3 subject(String kindKey, String name) {
        return new H3(view.getTranslation(kindKey) + " " + name);
    }

    private IntegerField portField() {
        IntegerField field = labelled(new WholeNumberField(), "port");
        field.setHelperText(view.getTranslation("topology.automatic"));
        return field;
    }

    private <F extends Component & HasLabel> F labelled(F field, String id) {
        field.setId(id);
        field.setLabel(view.getTranslation("topology." + id));
        return field;
    }
}
