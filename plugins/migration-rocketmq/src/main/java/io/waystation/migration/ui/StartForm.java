package io.waystation.migration.ui;

import static io.waystation.migration.ui.MigrationForms.field;

import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.formlayout.FormLayout;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.textfield.Autocomplete;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.PasswordField;
import com.vaadin.flow.component.textfield.TextArea;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.migration.Migrations;
import io.waystation.migration.assess.Assessment;
import io.waystation.migration.assess.Assessment.SettingDifference;
import io.waystation.migration.assess.Start;
import io.waystation.migration.state.Source;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.RestartScreen;
import io.waystation.webapp.ui.WholeNumberField;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The dialogs that ask for the source, show its assessment, and start the migration. */
final class StartForm {
    private final ConsoleView view;
    private final Migrations migrations;
    private final TextField from = field(new TextField(), "from");
    private final IntegerField refresh = field(new WholeNumberField(), "routeRefreshSeconds");
    private final TextField accessKey = field(new TextField(), "accessKey");
    private final PasswordField secretKey = field(new PasswordField(), "secretKey");
    private final Checkbox tls = field(new Checkbox(), "tls");
    private final TextArea authorities = field(new TextArea(), "authorities");
    private final AclField acl = new AclField();

    StartForm(ConsoleView view) {
        this.view = view;
        migrations = view.operator().feature(Migrations.class);
        refresh.setValue(Source.REFRESH_SECONDS_DEFAULT);
        secretKey.setAutocomplete(Autocomplete.NEW_PASSWORD);
        authorities.setMaxRows(3);
        migrations.source().ifPresent(this::fill);
    }

    private void fill(Source stored) {
        from.setValue(stored.toString());
        refresh.setValue(stored.routeRefreshSeconds());
        accessKey.setValue(stored.accessKey());
        tls.setValue(stored.tls());
        authorities.setValue(stored.authorities());
    }

    void open() {
        new Form(view, view.getTranslation("migration.source"))
                .wide()
                .with(new FormLayout(from, refresh, accessKey, secretKey, tls, authorities), acl)
                .require(from)
                .requireRange(refresh, 1, Source.REFRESH_SECONDS_MAX)
                .open(
                        "migration.assess",
                        () ->
                                assess(
                                        new Source(
                                                Source.addresses(from.getValue()),
                                                accessKey.getValue().strip(),
                                                secretKey.getValue(),
                                                tls.getValue(),
                                                authorities.getValue(),
                                                refresh.getValue())));
    }

    private void assess(Source source) {
        Assessment assessment =
                migrations.assess(new Start.Request(source, acl.content(), List.of(), false));
        if (!assessment.sharedNames().isEmpty()) {
            offerRename(source, assessment.sharedNames().getFirst());
            return;
        }
        Checkbox force = field(new Checkbox(), "force");
        force.setVisible(!assessment.obstacles().isEmpty());
        CheckboxGroup<String> adopt =
                MigrationForms.choices(
                        "adopt",
                        assessment.settings().stream()
                                .filter(SettingDifference::adoptable)
                                .map(SettingDifference::key)
                                .toList());
        report("migration.assessment", assessment)
                .with(adopt, force)
                .open(
                        "button.start-migration",
                        () ->
                                start(
                                        new Start.Request(
                                                source,
                                                acl.content(),
                                                List.copyOf(adopt.getValue()),
                                                force.getValue())));
    }

    private void start(Start.Request request) {
        CompletableFuture<Assessment> result = new CompletableFuture<>();
        view.inBackground(
                () -> result.complete(migrations.start(request)),
                () -> {
                    report("migration.started", result.resultNow()).show("migration.close");
                    view.refresh();
                });
    }

    private Form report(String title, Assessment assessment) {
        DataGrid<Assessment.Item> grid = new DataGrid<>();
        grid.setId("migration-items");
        grid.setHeight("16em");
        grid.text(
                "migration.result",
                item -> view.getTranslation("migration.result." + item.result()));
        grid.text("migration.kind", item -> view.getTranslation("migration.kind." + item.kind()));
        grid.text("migration.name", Assessment.Item::name);
        grid.text("migration.detail", Assessment.Item::detail)
                .setAutoWidth(false)
                .setFlexGrow(4)
                .setTooltipGenerator(Assessment.Item::detail);
        // The rows that need attention come first.
        grid.setItems(assessment.items().reversed());
        Form form =
                new Form(view, view.getTranslation(title))
                        .extraWide()
                        .with(MigrationForms.notes(assessment.notes()), grid);
        for (Text obstacle : assessment.obstacles()) {
            Paragraph problem = new Paragraph(ErrorMessages.translate(obstacle));
            problem.addClassName("problem");
            form.with(problem);
        }
        return form;
    }

    private void offerRename(Source source, String group) {
        TextField name = field(new TextField(), "name");
        name.setValue("waystation-" + group.replaceFirst("^broker-", ""));
        new Form(view, view.getTranslation("migration.rename"))
                .with(new Paragraph(view.getTranslation("migration.rename.why", group)), name)
                .require(name)
                .open("migration.rename", () -> rename(source, group, name.getValue().strip()));
    }

    private void offerRestart() {
        view.confirm(
                "restart",
                view.getTranslation("migration.restart"),
                view.getTranslation("migration.restart.why"),
                () -> RestartScreen.restartNode(view, MigrationView.PATH, true));
    }

    private void rename(Source source, String group, String name) {

        CompletableFuture<Boolean> needsRestart = new CompletableFuture<>();
        view.inBackground(
                () -> needsRestart.complete(migrations.rename(group, name)),
                () -> {
                    if (needsRestart.resultNow()) {
                        offerRestart();
                    } else {
                        assess(source);
                    }
                });
    }
}
