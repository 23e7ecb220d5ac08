package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.confirmdialog.ConfirmDialog;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.H2;
import com.vaadin.flow.component.notification.Notification;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.BeforeEnterObserver;
import com.vaadin.flow.router.HasDynamicTitle;

import io.waystation.management.Action;
import io.waystation.management.ManagementException;
import io.waystation.management.service.Operator;

import java.util.Optional;
import java.util.function.Consumer;

/** The base of all pages: a title, a bar of actions, a row filter and error reporting. */
public abstract class ConsoleView extends VerticalLayout
        implements BeforeEnterObserver, HasDynamicTitle {

    private static final long serialVersionUID = 1;

    private static final int TOLD_MS = 6_000;

    /** Characters of a text in a line. */
    private static final int SHOWN_MAX = 200;

    private final String titleKey;
    private final HorizontalLayout bar = new HorizontalLayout();
    private final H2 title = new H2();
    private final RowFilter filter = new RowFilter("filter", this);

    public ConsoleView(String titleKey) {
        this.titleKey = titleKey;
        setSizeFull();
        addClassName("view");
        bar.setAlignItems(FlexComponent.Alignment.BASELINE);
        bar.setWidthFull();
        bar.addClassName("bar");
        title.setText(getTranslation(titleKey));
        bar.addAndExpand(title);
        add(bar);
        addAttachListener(event -> addFilter());
    }

    private void addFilter() {
        if (filter.getParent().isEmpty() && RowFilter.hasGrids(this)) {
            bar.addComponentAtIndex(1, filter);
        }
    }

    /** Appends the name of the displayed object to the title. */
    final void setSubject(String name) {
        title.setText(getTranslation(titleKey) + " / " + name);
    }

    /** Shows what is there now; called when the view is opened and after each change. */
    public abstract void refresh();

    /** Columns as wide as what is in them. */
    public static void widen(Grid<?> grid) {
        grid.getColumns().forEach(column -> column.setAutoWidth(true));
    }

    /** As much of a text as a line shows: the browser gets it for every line of a page. */
    public static String beginning(String text) {
        return text.codePointCount(0, text.length()) <= SHOWN_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, SHOWN_MAX)) + "…";
    }

    public final Operator operator() {
        return CurrentUser.operator();
    }

    public final void addToBar(Component... components) {
        bar.add(components);
    }

    /** A button in the bar; absent for those who may not. */
    public final Button action(Action action, String id, Runnable pressed) {
        Button button = button(id, pressed);
        button.setVisible(CurrentUser.ifAny() != null && operator().may(action));
        addToBar(button);
        return button;
    }

    public final Button button(String id, Runnable pressed) {
        Button button = new Button(getTranslation("button." + id), event -> attempt(pressed));
        button.setId(id);
        return button;
    }

    /** Runs an operation; if it fails, shows an error notification and returns false. */
    public final boolean attempt(Runnable work) {
        return attempt(work, e -> showError(ErrorMessages.text(this, e)));
    }

    /**
     * Runs an operation; an error is shown at its field within {@code scope}, or else as a
     * notification.
     */
    public final boolean attemptIn(Component scope, Runnable work) {
        return attempt(
                work,
                e -> {
                    if (ErrorMessages.showAtField(scope, e).isEmpty()) {
                        showError(ErrorMessages.text(this, e));
                    }
                });
    }

    /** Runs an operation; if it fails, calls the handler and returns false. */
    public final boolean attempt(Runnable work, Consumer<ManagementException> onError) {
        try {
            work.run();
            return true;
        } catch (ManagementException e) {
            if (e.reason() == ManagementException.Reason.NOT_SIGNED_IN) {
                CurrentUser.end();
            } else {
                onError.accept(e);
            }
            return false;
        }
    }

    /**
     * Runs what takes its time in a thread of its own; what became of it is told when it is over.
     */
    public final void inBackground(Runnable work, String done) {
        inBackground(
                work,
                () -> {
                    tell(done);
                    refresh();
                });
    }

    /** The same with something else to do when it has worked. */
    public final void inBackground(Runnable work, Runnable then) {
        inBackground(work, then, ConsoleView::showError);
    }

    /** The same with a handler for the error message. */
    public final void inBackground(Runnable work, Runnable then, Consumer<String> onError) {
        UI ui = UI.getCurrent();
        Consumer<ManagementException> handler = e -> onError.accept(ErrorMessages.text(this, e));
        Thread unused =
                Thread.ofVirtual()
                        .name("console-action")
                        .start(
                                () -> {
                                    Runnable outcome = outcome(work, then);
                                    ui.accessLater(() -> attempt(outcome, handler), () -> {}).run();
                                });
    }

    private static Runnable outcome(Runnable work, Runnable then) {
        try {
            work.run();
            return then;
        } catch (ManagementException e) {
            return () -> {
                throw e;
            };
        }
    }

    /** Does something with the line of a grid that is chosen, or asks for one. */
    public final <T> void withChosen(Grid<T> grid, Consumer<T> work) {
        withChosen(grid.asSingleSelect().getOptionalValue(), work);
    }

    public final <T> void withChosen(Optional<T> chosen, Consumer<T> work) {
        chosen.ifPresentOrElse(work, () -> tell(getTranslation("select")));
    }

    public final void tell(String text) {
        notification(text).addThemeName("contrast");
    }

    private static void showError(String text) {
        notification(text).addThemeName("error");
    }

    private static Notification notification(String text) {
        return Notification.show(text, TOLD_MS, Notification.Position.BOTTOM_CENTER);
    }

    /** Asks before something is done that cannot be undone. */
    public final void confirm(String question, String consequence, Runnable confirmed) {
        ConfirmDialog dialog = new ConfirmDialog();
        dialog.setHeader(question);
        dialog.setText(consequence);
        dialog.setCancelable(true);
        dialog.setCancelText(getTranslation("button.cancel"));
        Button yes = button("confirm", confirmed);
        yes.addThemeVariants(ButtonVariant.LUMO_PRIMARY, ButtonVariant.LUMO_ERROR);
        yes.addClickListener(event -> dialog.close());
        dialog.setConfirmButton(yes);
        dialog.open();
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        if (CurrentUser.ifAny() != null) {
            attempt(this::refresh);
        }
    }

    @Override
    public final String getPageTitle() {
        return title.getText() + " – Waystation";
    }
}
