package io.waystation.webapp.ui.messaging.undelete;

import com.vaadin.flow.component.checkbox.Checkbox;

import io.waystation.internal.call.DeletedObject;
import io.waystation.internal.call.DeletedObject.Kind;
import io.waystation.management.messaging.undelete.DeletedObjects;
import io.waystation.spi.text.Text;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.DetailView;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Form;
import io.waystation.webapp.ui.RowActions;
import io.waystation.webapp.ui.Rows;

import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** Lists recently deleted objects and undeletes them. Callers must hold the session lock. */
public final class DeletedDialog {

    private final ConsoleView view;
    private final List<Kind> kinds;
    private final Predicate<String> names;
    private final Rows<DeletedObject> rows = new Rows<>(DeletedObject::id);

    private DeletedDialog(ConsoleView view, List<Kind> kinds, Predicate<String> names) {
        this.names = names;
        this.view = view;
        this.kinds = kinds;
    }

    /** Adds the button that opens the dialog to a view's bar. */
    public static void addTo(ConsoleView view, Kind... kinds) {
        view.action(
                DeletedObjects.SEE_DELETED,
                "recently-deleted",
                () -> new DeletedDialog(view, List.of(kinds), _ -> true).open());
    }

    /** Makes the page of an object lead to its deletion, for as long as that can be undone. */
    public static void linkFrom(DetailView<?> view, Kind kind) {
        Predicate<String> names = name -> name.equals(view.name());
        view.offerIfMissing(
                view.button(
                        "show-deleted", () -> new DeletedDialog(view, List.of(kind), names).open()),
                operator ->
                        operator.feature(DeletedObjects.class).list(kind).stream()
                                .map(DeletedObject::name)
                                .anyMatch(names));
    }

    /** Returns the consequence of a deletion, followed by how long it can be undone. */
    public static String withUndoNotice(ConsoleView view, Kind kind, String consequence) {
        return withWindow(
                view,
                consequence,
                view.operator().feature(DeletedObjects.class).window(kind, false).windowMs());
    }

    /** Like {@link #withUndoNotice}, for a purge. */
    public static String withPurgeNotice(ConsoleView view, Kind kind, String consequence) {
        return withWindow(
                view,
                consequence,
                view.operator().feature(DeletedObjects.class).window(kind, true).windowMs());
    }

    /** Returns the choice to make a purge permanent. */
    public static Checkbox permanentChoice(ConsoleView view) {
        Checkbox permanent = new Checkbox(view.getTranslation("undelete.permanent"));
        permanent.setId("permanent");
        return permanent;
    }

    private static String withWindow(ConsoleView view, String consequence, long windowMs) {
        return view.getTranslation(
                windowMs == 0 ? "undelete.final" : "undelete.window",
                consequence,
                Duration.ofMillis(windowMs).toHours());
    }

    private void open() {
        DataGrid<DeletedObject> grid = new DataGrid<>(rows);
        grid.setId("deleted");
        grid.whenEmpty("undelete.empty");
        grid.text("undelete.name", DeletedObject::name).setFlexGrow(3);
        if (kinds.size() > 1) {
            grid.text("jms.kind", each -> view.getTranslation("undelete.kind." + each.kind()));
        } else {
            grid.text("undelete.brokerGroups", each -> String.join(", ", each.brokerGroups()));
        }
        grid.number(
                kinds.contains(Kind.GROUP) ? "groups.lag" : "topics.messages",
                DeletedObject::messages);
        grid.time("undelete.deletedAt", DeletedObject::deletedAtMs);
        grid.time("undelete.expiresAt", DeletedObject::expiresAtMs);
        grid.text("undelete.state", this::state);
        new RowActions<DeletedObject>(view)
                .add(
                        DeletedObjects.UNDELETE,
                        "undo",
                        each -> each.state() == DeletedObject.State.DELETED,
                        this::confirm)
                .appendTo(grid, rows);
        refresh();
        new Form(view, view.getTranslation("button.recently-deleted"))
                .extraWide()
                .with(grid)
                .show("button.close");
    }

    private String state(DeletedObject deleted) {
        if (deleted.state() == DeletedObject.State.DELETED) {
            return view.getTranslation(
                    deleted.purge()
                            ? "undelete.purged"
                            : deleted.nameInUse() ? "undelete.nameInUse" : "undelete.nameFree");
        }
        Text problem = deleted.problem();
        if (problem.isEmpty()) {
            return view.getTranslation("undelete.restoring");
        }
        return problem.isPlain()
                ? view.getTranslation("undelete.retrying") + ErrorMessages.aside(problem.toString())
                : view.getTranslation("undelete.delayed", ErrorMessages.translate(problem));
    }

    private void confirm(DeletedObject deleted) {
        String family =
                switch (deleted.kind()) {
                    case TOPIC -> "topic";
                    case GROUP -> "group";
                    case JMS_QUEUE, JMS_TOPIC, JMS_SUBSCRIPTION -> "jms";
                };
        StringJoiner effect = new StringJoiner(" ");
        effect.add(
                view.getTranslation(
                        (deleted.purge() ? "undelete.purge." : "undelete.effect.") + family,
                        deleted.messages()));
        if (deleted.nameInUse() && !deleted.purge()) {
            effect.add(view.getTranslation("undelete.merge." + family));
        }
        if (!deleted.rocketmqTopic().isEmpty()) {
            effect.add(view.getTranslation("undelete.link", deleted.rocketmqTopic()));
        }
        view.confirm(
                "undelete",
                view.getTranslation(
                        deleted.purge() ? "undelete.confirmPurge" : "undelete.confirm",
                        deleted.name()),
                effect.toString(),
                () -> undelete(deleted));
    }

    private void undelete(DeletedObject deleted) {
        DeletedObjects objects = view.operator().feature(DeletedObjects.class);
        AtomicBoolean isDone = new AtomicBoolean();
        view.inBackground(
                () ->
                        isDone.set(
                                objects.undelete(deleted.kind(), deleted.name(), deleted.id())
                                                .state()
                                        == DeletedObject.State.RESTORED),
                () -> {
                    view.showInfo(
                            view.getTranslation(
                                    isDone.get() ? "undelete.done" : "undelete.continues",
                                    deleted.name()));
                    refresh();
                    view.refresh();
                });
    }

    private void refresh() {
        rows.show(
                kinds.stream()
                        .flatMap(kind ->
                                view.operator().feature(DeletedObjects.class).list(kind).stream())
                        .filter(each -> names.test(each.name()))
                        .toList());
    }
}
