package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.H3;

/** A titled card. */
public final class Panel extends Div {
    private static final long serialVersionUID = 1;

    public Panel(String title, Component... content) {
        addClassName("panel");
        add(new H3(title));
        add(content);
    }

    /** Places components in equal columns that wrap on a narrow screen. */
    public static Div row(Component... columns) {
        Div row = new Div(columns);
        row.addClassName("columns");
        return row;
    }
}
