package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.Key;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.dialog.Dialog;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;

/** A dialog with fields; it stays open while what was asked for is refused. */
public final class Form {

    private final ConsoleView view;
    private final Dialog dialog = new Dialog();
    private final VerticalLayout fields = new VerticalLayout();

    public Form(ConsoleView view, String title) {
        this.view = view;
        dialog.setHeaderTitle(title);
        dialog.addClassName("form");
        fields.setPadding(false);
        fields.setAlignItems(FlexComponent.Alignment.STRETCH);
        dialog.add(fields);
    }

    public Form with(Component... components) {
        fields.add(components);
        return this;
    }

    /** For longer texts. */
    public Form wide() {
        dialog.setWidth("44rem");
        return this;
    }

    /** Opens it; {@code work} is done when it is sent off. */
    public void open(String submitKey, Runnable work) {
        Button submit =
                new Button(
                        view.getTranslation(submitKey),
                        event -> {
                            if (view.attempt(work)) {
                                dialog.close();
                                view.attempt(view::refresh);
                            }
                        });
        submit.setId("submit");
        submit.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        submit.addClickShortcut(Key.ENTER).listenOn(dialog);
        Button cancel = new Button(view.getTranslation("button.cancel"), event -> dialog.close());
        dialog.getFooter().add(cancel, submit);
        dialog.open();
    }
}
