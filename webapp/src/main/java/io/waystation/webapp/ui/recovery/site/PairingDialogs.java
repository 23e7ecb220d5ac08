package io.waystation.webapp.ui.recovery.site;

import com.vaadin.flow.component.AbstractField;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.management.recovery.site.SiteChanges;
import io.waystation.management.recovery.site.SiteOverview;
import io.waystation.management.recovery.site.SitePairing;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.PlanForm;
import io.waystation.webapp.ui.component.CopyButton;

import java.util.List;

/**
 * The dialogs that pair two sites for disaster recovery. The primary site creates a token, which is
 * entered at the mirror site and at the witness.
 */
record PairingDialogs(ConsoleView view) {
    void pair() {
        SitePairing pairing = view.operator().feature(SitePairing.class);
        SiteOverview overview = view.operator().feature(SiteChanges.class).overview();
        TextField site = field("site");
        site.setValue(overview.site());
        TextField mirror = field("mirror");
        TextField nodes = field("nodes");
        TextField witness = field("witness");
        AbstractField<?, String> mode = LinkSetting.MODE.field(LinkSetting.MODE.in(overview));
        LinkSetting.proposeSync(witness, mode);
        AbstractField<?, String> mirrorLoss =
                LinkSetting.MIRROR_LOSS.field(LinkSetting.MIRROR_LOSS.in(overview));
        CheckboxGroup<String> groups = new CheckboxGroup<>(text("groups"));
        groups.setId("pair-groups");
        groups.setHelperText(text("groupsHelp"));
        groups.setItems(pairing.groups());
        new Form(view, view.getTranslation("button.pair-sites"))
                .wide()
                .with(new FormLayout(site, mirror, nodes, witness, mode, mirrorLoss), groups)
                .require(site)
                .require(mirror)
                .open(
                        "button.pair-sites",
                        () ->
                                showToken(
                                        pairing.pair(
                                                        value(site),
                                                        value(mirror),
                                                        value(nodes),
                                                        String.join(",", groups.getValue()),
                                                        value(witness),
                                                        mode.getValue(),
                                                        mirrorLoss.getValue())
                                                .token(),
                                        "tokenHelp"));
    }

    void join() {
        SitePairing pairing = view.operator().feature(SitePairing.class);
        TextArea tokenField = tokenArea();
        Checkbox witnessField = new Checkbox(text("asWitness"));
        witnessField.setId("as-witness");
        PlanForm form = new PlanForm(view, "join-sites", tokenField, witnessField);
        form.form().require(tokenField);
        form.open(
                () -> {
                    String token = tokenField.getValue();
                    boolean asWitness = witnessField.getValue();
                    return new PlanForm.Request<>(
                            () ->
                                    token.isEmpty()
                                            ? new PlanForm.Plan(
                                                    List.of(text("joinHelp")), List.of())
                                            : ChangeDialogs.translate(
                                                    view, pairing.previewJoin(token, asWitness)),
                            () -> pairing.join(token, asWitness));
                },
                joined -> view.showInfo(view.getTranslation("pairing.joined", joined.site())));
    }

    void reissue() {
        view.confirm(
                "reissue-token",
                view.getTranslation("button.reissue-token"),
                text("reissueHelp"),
                () ->
                        showToken(
                                view.operator().feature(SitePairing.class).reissue().token(),
                                "tokenHelp"));
    }

    void showToken(String secret, String help) {
        TextArea token = tokenArea();
        token.setValue(secret);
        token.setReadOnly(true);
        token.setAutoselect(true);
        new Form(view, text("token"))
                .wide()
                .with(new Paragraph(text(help)), token, new CopyButton(token))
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
