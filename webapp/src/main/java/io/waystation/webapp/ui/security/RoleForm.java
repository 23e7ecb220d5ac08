package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.Role;
import io.waystation.management.core.auth.LimitedRole;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/** The dialog that creates or changes a limited role. Callers must hold the session lock. */
final class RoleForm {

    private final ConsoleView view;
    private final TextField name;
    private final Select<Role> level = new Select<>();
    private final Checkbox wholeCluster;
    private final TextArea topics;
    private final TextArea groups;
    private final Checkbox readsBodies;

    RoleForm(ConsoleView view) {
        this.view = view;
        name = new TextField(view.getTranslation("roles.name"));
        name.setId("role-name");
        level.setId("role-level");
        level.setLabel(view.getTranslation("roles.level"));
        level.setItems(Role.VIEWER, Role.OPERATOR);
        level.setItemLabelGenerator(role -> view.getTranslation("role." + role));
        level.setValue(Role.VIEWER);
        topics = patterns("topics", "roles.topics");
        groups = patterns("groups", "groups.title");
        readsBodies = checkbox("readsBodies");
        wholeCluster = checkbox("wholeCluster");
        wholeCluster.addValueChangeListener(event ->
                Stream.of(topics, groups).forEach(each -> each.setEnabled(!event.getValue())));
    }

    private TextArea patterns(String field, String labelKey) {
        TextArea area = new TextArea(view.getTranslation(labelKey));
        area.setId("role-" + field);
        area.setHelperText(view.getTranslation("roles." + field + "Help"));
        return area;
    }

    private Checkbox checkbox(String field) {
        Checkbox box = new Checkbox(view.getTranslation("roles." + field));
        box.setId("role-" + field);
        box.setHelperText(view.getTranslation("roles." + field + "Help"));
        return box;
    }

    void create() {
        open(view.getTranslation("button.create-role"), null);
    }

    void edit(LimitedRole role) {
        name.setValue(role.name());
        name.setReadOnly(true);
        level.setValue(role.level());
        wholeCluster.setValue(role.wholeCluster());
        topics.setValue(String.join("\n", role.topics()));
        groups.setValue(String.join("\n", role.groups()));
        readsBodies.setValue(role.readsBodies());
        open(role.name(), role);
    }

    private void open(String title, @Nullable LimitedRole seen) {
        new Form(view, title)
                .with(name, level, topics, groups, wholeCluster, readsBodies)
                .require(name)
                .open("button.save", () -> RolesView.roles().save(seen, entered()));
    }

    private LimitedRole entered() {
        return new LimitedRole(
                name.getValue().strip(),
                level.getValue(),
                wholeCluster.getValue(),
                lines(topics),
                lines(groups),
                readsBodies.getValue());
    }

    private List<String> lines(TextArea area) {
        return wholeCluster.getValue()
                ? List.of()
                : area.getValue().lines().filter(line -> !line.isBlank()).toList();
    }
}
