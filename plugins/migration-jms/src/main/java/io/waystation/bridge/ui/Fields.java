package io.waystation.bridge.ui;

import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.webapp.ui.ConsoleView;

import java.util.List;

/**
 * Creates the inputs of the dialogs. Each has the id of its API field, and the label {@code
 * bridges.ID}.
 */
record Fields(ConsoleView view) {
    TextField text(String id, String value) {
        TextField field = new TextField(label(id));
        field.setId(id);
        field.setValue(value);
        return field;
    }

    TextField explained(String id, String value) {
        TextField field = text(id, value);
        field.setHelperText(label(id + "Help"));
        return field;
    }

    <T> Select<T> choice(String id, List<T> items) {
        Select<T> select = new Select<>();
        select.setId(id);
        select.setLabel(label(id));
        select.setItems(items);
        select.setItemLabelGenerator(
                item -> item instanceof Enum<?> ? label(id + "." + item) : item.toString());
        select.setValue(items.getFirst());
        return select;
    }

    String label(String id) {
        return view.getTranslation("bridges." + id);
    }
}
