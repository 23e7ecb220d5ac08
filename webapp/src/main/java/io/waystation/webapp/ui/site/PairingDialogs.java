package io.waystation.webapp.ui.site;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;

/**
 * The dialogs that pair two sites for disaster recovery. The first creates a token at the primary
 * site, and the second accepts that token at the mirror site.
 */
record PairingDialogs(ConsoleView view) {
    void pair() {
        TextField site = field("site");
        TextField mirror = field("mirror");
        TextField nodes = field("nodes");
        TextField witness = field("witness");
        CheckboxGroup<String> groups = new CheckboxGroup<>(text("groups"));
        groups.setId("pair-groups");
        groups.setHelperText(text("groupsHelp"));
        groups.setItems(view.operator().pairing().groups());
        new Form(view, view.getTranslation("button.pair-sites"))
                .wide()
                .with(site, mirror, nodes, groups, witness)
                .require(site)
                .require(mirror)
                .require(nodes)
                .open(
                        "button.pair-sites",
                        () ->
                                showToken(
                                        view.operator()
                                                .pairing()
                                                .pair(
                                                        value(site),
                                                        value(mirror),
                                                        value(nodes),
                                                        String.join(",", groups.getValue()),
                                                        value(witness))
                                                .token()));
    }

    void join() {
        TextArea token = tokenArea();
        Checkbox asWitness = new Checkbox(text("asWitness"));
        new Form(view, view.getTranslation("button.join-sites"))
                .wide()
                .with(new Paragraph(text("joinHelp")), token, asWitness)
                .require(token)
                .open(
                        "button.join-sites",
                        () ->
                                view.showInfo(
                                        view.getTranslation(
                                                "pairing.joined",
                                                view.operator()
                                                        .pairing()
                                                        .join(
                                                                token.getValue(),
                                                                asWitness.getValue())
                                                        .site())));
    }

    private void showToken(String secret) {
        TextArea token = tokenArea();
        token.setValue(secret);
        token.setReadOnly(true);
        new Form(view, text("token"))
                .wide()
                .with(new Paragraph(text("tokenHelp")), token)
                .show("pairing.done");
    }

    private TextArea tokenArea() {
        TextArea token = new TextArea(text("token"));
        token.setId("pair-token");
        token.setHeight("12rem");
        return token;
    }

    private TextField field(String name) {
        TextField field = new TextField(text(name));
        field.setId("pair-" + name);
        field.setHelperText(text(name + "Help"));
        return field;
    }

    private String text(String name) {
        return view.getTranslation("pairing." + name);
    }

    private static String value(TextField field) {
        return field.getValue().strip();
    }
}
