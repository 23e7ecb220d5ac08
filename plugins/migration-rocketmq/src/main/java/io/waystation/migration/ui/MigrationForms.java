package io.waystation.migration.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.HasHelper;
import com.vaadin.flow.component.HasLabel;
import com.vaadin.flow.component.checkbox.Checkbox;
import com.vaadin.flow.component.checkbox.CheckboxGroup;
import com.vaadin.flow.component.checkbox.CheckboxGroupVariant;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.UnorderedList;
import com.vaadin.flow.component.textfield.TextField;

import io.waystation.migration.Migrations;
import io.waystation.migration.finish.End;
import io.waystation.migration.finish.Ending;
import io.waystation.migration.move.Move;
import io.waystation.migration.move.MovePlan;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.PlanForm;

import java.util.List;
import java.util.stream.Stream;

/** The dialogs that move topics and end the migration. */
record MigrationForms(ConsoleView view) {

    void move(String pattern, Side target) {
        Migrations migrations = view.operator().feature(Migrations.class);
        TextField topic = field(new TextField(), "topic");
        topic.setValue(pattern);
        Checkbox ordered = field(new Checkbox(), "ordered");
        Checkbox force = field(new Checkbox(), "force");
        new PlanForm(
                        view,
                        target == Side.WAYSTATION ? "switch-topics" : "roll-back-topics",
                        topic,
                        ordered,
                        force)
                .destructive()
                .open(
                        () -> {
                            Move.Request request =
                                    new Move.Request(
                                            topic.getValue().strip(),
                                            target,
                                            ordered.getValue(),
                                            force.getValue());
                            return new PlanForm.Request<>(
                                    () -> plan(migrations.previewMove(request)),
                                    () -> migrations.move(request));
                        },
                        _ ->
                                view.showInfo(
                                        view.getTranslation("migration.moving", target.product())));
    }

    private static PlanForm.Plan plan(MovePlan move) {
        return new PlanForm.Plan(
                move.notes().stream().map(ErrorMessages::translate).toList(), move.obstacles());
    }

    void end(Side kept) {
        Migrations migrations = view.operator().feature(Migrations.class);
        Checkbox force = field(new Checkbox(), "force");
        CheckboxGroup<String> waive =
                choices(
                        "waive",
                        migrations
                                .previewEnd(new End.Request(kept, false, List.of()))
                                .blockers()
                                .stream()
                                .map(Ending.Blocker::name)
                                .toList());
        new PlanForm(
                        view,
                        kept == Side.WAYSTATION ? "finish-migration" : "cancel-migration",
                        waive,
                        force)
                .destructive()
                .open(
                        () -> {
                            End.Request request =
                                    new End.Request(
                                            kept, force.getValue(), List.copyOf(waive.getValue()));
                            return new PlanForm.Request<>(
                                    () -> plan(kept, migrations.previewEnd(request)),
                                    () -> endCompletely(migrations, request));
                        },
                        ending ->
                                new Form(view, view.getTranslation("migration.ended"))
                                        .wide()
                                        .with(notes(ending.notes()))
                                        .show("migration.close"));
    }

    private PlanForm.Plan plan(Side kept, Ending ending) {
        return new PlanForm.Plan(
                Stream.concat(
                                Stream.of(
                                        view.getTranslation(
                                                "migration.ends." + kept, ending.deadLetters())),
                                ending.notes().stream().map(ErrorMessages::translate))
                        .toList(),
                ending.obstacles());
    }

    private static Ending endCompletely(Migrations migrations, End.Request request) {
        Ending ending = migrations.end(request);
        while (!ending.ended()) {
            ending = migrations.end(request);
        }
        return ending;
    }

    /** Returns a field with one checkbox for each name, which is hidden if there are none. */
    static CheckboxGroup<String> choices(String name, List<String> names) {
        CheckboxGroup<String> group = field(new CheckboxGroup<>(), name);
        group.addThemeVariants(CheckboxGroupVariant.LUMO_VERTICAL);
        group.setItems(names);
        group.setVisible(!names.isEmpty());
        return group;
    }

    static UnorderedList notes(List<Text> notes) {
        UnorderedList list = new UnorderedList();
        list.setId("migration-notes");
        notes.forEach(note -> list.add(new ListItem(ErrorMessages.translate(note))));
        return list;
    }

    /**
     * Gives a field its id, label and help. The name is that of the API's field, so that errors
     * find it.
     */
    static <F extends Component & HasLabel & HasHelper> F field(F field, String name) {
        field.setId("migration-" + name);
        field.setLabel(field.getTranslation("migration.field." + name));
        field.setHelperText(field.getTranslation("migration.field." + name + ".help"));
        return field;
    }
}
