package io.waystation.webapp.ui.security;

import com.vaadin.flow.component.html.Span;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An editor for permissions, with one row per topic or group name. The last row is always empty,
 * and rows without a name are ignored.
 */
final class PermissionFields extends VerticalLayout {

    private static final long serialVersionUID = 1;

    private final String id;
    private final transient List<String> permissions;
    private final transient List<Line> lines = new ArrayList<>();

    private record Line(TextField name, Select<String> permission) {}

    /**
     * Creates the editor.
     *
     * @param id the prefix of the field ids; the first name field is {@code id-0}
     * @param permissions the selectable permissions, with the default first
     * @param initial the initial permissions by name
     */
    PermissionFields(
            String id, String label, List<String> permissions, Map<String, String> initial) {
        this.id = id;
        this.permissions = permissions;
        setPadding(false);
        setSpacing(false);
        add(new Span(label));
        initial.forEach(this::addLine);
        addEmptyLine();
    }

    private void addEmptyLine() {
        addLine("", permissions.getFirst());
    }

    private void addLine(String name, String permission) {
        int index = lines.size();
        TextField field = new TextField();
        field.setId(id + "-" + index);
        field.setPlaceholder(getTranslation("clientUsers.name"));
        field.setValue(name);
        field.addValueChangeListener(event -> {
            if (index == lines.size() - 1) {
                addEmptyLine();
            }
        });
        Select<String> choice = new Select<>();
        choice.setId(id + "-permission-" + index);
        choice.setItems(permissions);
        choice.setItemLabelGenerator(each -> getTranslation("permission." + each));
        choice.setValue(permission);
        HorizontalLayout line = new HorizontalLayout(field, choice);
        line.setWidthFull();
        line.setFlexGrow(1, field);
        line.setAlignItems(FlexComponent.Alignment.BASELINE);
        lines.add(new Line(field, choice));
        add(line);
    }

    /** Returns the entered permissions by topic or group name. */
    Map<String, String> value() {
        Map<String, String> chosen = new TreeMap<>();
        for (Line line : lines) {
            String name = line.name.getValue().strip();
            if (!name.isEmpty()) {
                chosen.put(name, line.permission.getValue());
            }
        }
        return chosen;
    }
}
