package io.waystation.webapp.ui.topology;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.HasLabel;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.topology.GroupLifecycle;
import io.waystation.management.topology.NodeLifecycle;
import io.waystation.management.topology.TopologyReport;
import io.waystation.management.topology.TopologyReport.GroupEntry;
import io.waystation.management.topology.TopologyReport.NodeEntry;
import io.waystation.webapp.ui.ConsoleView;

import java.util.List;

/** The dialogs of {@link TopologyView}. */
final class TopologyForms {
    private final ConsoleView view;
    private final GroupLifecycle groups;
    private final NodeLifecycle nodes;

    TopologyForms(ConsoleView view) {
        this.view = view;
        groups = view.operator().groupLifecycle();
        nodes = view.operator().nodeLifecycle();
    }

    void createGroup() {
        TopologyReport topology = nodes.topology();
        TextField nameField = labelled(new TextField(), "name");
        nameField.setValue("g" + (topology.groups().size() + 1));
        CheckboxGroup<String> membersField = labelled(new CheckboxGroup<>(), "members");
        membersField.setItems(topology.nodes().stream().map(NodeEntry::id).toList());
        membersField.setHelperText(view.getTranslation("topology.automatic"));
        Select<String> strategyField = labelled(new Select<>(), "strategy");
        strategyField.setItems("sync", "async", "raft");
        strategyField.setValue("sync");
        IntegerField portField = portField();
        new PlanDialog(
                        view,
                        "create-broker-group",
                        nameField,
                        membersField,
                        strategyField,
                        portField)
                .open(
                        () -> {
                            String name = nameField.getValue().strip();
                            List<String> members =
                                    membersField.getValue().stream().sorted().toList();
                            String strategy = strategyField.getValue();
                            int port = portField.getOptionalValue().orElse(0);
                            return new PlanDialog.Request(
                                    () -> groups.previewCreate(name, members, strategy, port),
                                    () -> groups.create(name, members, strategy, port));
                        });
    }

    void spreadTopics(GroupEntry group) {
        new PlanDialog(view, "spread-topics")
                .open(
                        () ->
                                new PlanDialog.Request(
                                        () -> groups.previewSpreadTopics(group.name()),
                                        () -> groups.spreadTopics(group.name())));
    }

    void movePort(GroupEntry group) {
        IntegerField field = portField();
        new PlanDialog(view, "move-port", field)
                .open(
                        () -> {
                            int port = field.getOptionalValue().orElse(0);
                            return new PlanDialog.Request(
                                    () -> groups.previewMovePort(group.name(), port),
                                    () -> groups.movePort(group.name(), port));
                        });
    }

    void deleteGroup(GroupEntry group) {
        Checkbox field = labelled(new Checkbox(), "force");
        new PlanDialog(view, "delete-broker-group", field)
                .open(
                        () -> {
                            boolean force = field.getValue();
                            return new PlanDialog.Request(
                                    () -> groups.previewDelete(group.name(), force),
                                    () -> groups.delete(group.name(), force));
                        });
    }

    void changeNode(NodeEntry node) {
        TextField zoneField = labelled(new TextField(), "zone");
        zoneField.setValue(node.zone());
        CheckboxGroup<String> rolesField = labelled(new CheckboxGroup<>(), "roles");
        rolesField.setItems(NodeLifecycle.ROLES);
        rolesField.select(node.roles());
        new PlanDialog(view, "change-node", zoneField, rolesField)
                .open(
                        () -> {
                            String zone = zoneField.getValue();
                            List<String> roles =
                                    NodeLifecycle.ROLES.stream()
                                            .filter(rolesField::isSelected)
                                            .toList();
                            return new PlanDialog.Request(
                                    () -> nodes.previewChange(node.id(), zone, roles),
                                    () -> nodes.change(node.id(), zone, roles));
                        });
    }

    void decommission(NodeEntry node) {
        Select<String> field = labelled(new Select<>(), "replacement");
        field.setItems(
                nodes.topology().nodes().stream()
                        .map(NodeEntry::id)
                        .filter(id -> !id.equals(node.id()))
                        .toList());
        field.setHelperText(view.getTranslation("topology.automatic"));
        new PlanDialog(view, "decommission", field)
                .open(
                        () -> {
                            String replacement = field.getOptionalValue().orElse("");
                            return new PlanDialog.Request(
                                    () -> nodes.previewDecommission(node.id(), replacement),
                                    () -> nodes.decommission(node.id(), replacement));
                        });
    }

    private IntegerField portField() {
        IntegerField field = labelled(new IntegerField(), "port");
        field.setHelperText(view.getTranslation("topology.automatic"));
        return field;
    }

    private <F extends Component & HasLabel> F labelled(F field, String id) {
        field.setId(id);
        field.setLabel(view.getTranslation("topology." + id));
        return field;
    }
}
