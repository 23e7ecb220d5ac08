package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.select.Select;
import com.vaadin.flow.router.BeforeEnterEvent;

import io.waystation.webapp.ui.ConsoleView;

import java.util.List;
import java.util.stream.Stream;

/** Selects one node or broker group, or all of them. */
final class TargetSelect extends Select<String> {
    private static final long serialVersionUID = 1;
    private static final String ALL = "";

    private transient List<String> names = List.of();

    /** The selection, which the polling thread reads. */
    private volatile String selected = ALL;

    /**
     * Creates the field.
     *
     * @param kind the field's id, and the query parameter that presets it
     */
    TargetSelect(ConsoleView view, String kind) {
        String all = getTranslation("configuration.all." + kind);
        setId(kind);
        setAriaLabel(all);
        setItemLabelGenerator(name -> name.equals(ALL) ? all : name);
        setItems(ALL);
        setValue(ALL);
        addValueChangeListener(event -> {
            if (event.isFromClient() && event.getValue() != null) {
                selected = event.getValue();
                view.attempt(view::refresh);
            }
        });
    }

    void preset(BeforeEnterEvent event) {
        selected =
                event.getLocation()
                        .getQueryParameters()
                        .getSingleParameter(getId().orElseThrow())
                        .orElse(ALL);
    }

    void offer(List<String> current) {
        if (!current.equals(names)) {
            names = current;
            setItems(Stream.concat(Stream.of(ALL), current.stream()).toList());
        }
        setValue(selected);
    }

    /** Returns the selected name, or an empty list for all. Thread-safe. */
    List<String> selection() {
        String name = selected;
        return name.equals(ALL) ? List.of() : List.of(name);
    }

    String text() {
        return getItemLabelGenerator().apply(selected);
    }
}
