package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.dependency.JavaScript;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.H2;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.notification.Notification;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.textfield.TextField;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.BeforeEnterObserver;
import com.vaadin.flow.router.HasDynamicTitle;

import io.waystation.management.Action;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.service.Operator;

import org.jspecify.annotations.Nullable;

import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;

/** The base of all pages: a title, a bar of actions, a row filter and error reporting. */
@JavaScript("context://row-menu.js")
public abstract class ConsoleView extends VerticalLayout
        implements BeforeEnterObserver, HasDynamicTitle {

    private static final long serialVersionUID = 1;

    private static final int NOTIFICATION_MS = 6_000;

    /** Maximum number of characters shown in a grid cell. */
    private static final int CELL_CHARS_MAX = 200;

    private final String titleKey;
    private final HorizontalLayout bar = new HorizontalLayout();
    private final H2 title = new H2();
    private final EnumSet<Unknown> unknown = EnumSet.noneOf(Unknown.class);
    private TextField filter = new RowFilter("filter", this);

    /** The form whose submitted work is running under the session lock. */
    private transient @Nullable Form submitted;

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

    /** Replaces the row filter, on a page that searches more than the rows it has loaded. */
    public final void replaceFilter(TextField search) {
        filter = search;
    }

    private void addFilter() {
        if (filter.getParent().isEmpty() && RowFilter.hasGrids(this)) {
            bar.addComponentAtIndex(1, filter);
        }
    }

    /**
     * Appends the name of the object that the page shows, such as a topic or node, to the page
     * title.
     */
    final void setSubject(String name) {
        title.setText(getTranslation(titleKey) + " / " + name);
    }

    /** Reloads the view's data. Called when the view opens and after each change. */
    public abstract void refresh();

    /** Sizes each column of a grid to fit its content. */
    public static void autoSizeColumns(Grid<?> grid) {
        grid.getColumns().forEach(column -> column.setAutoWidth(true));
    }

    /** Truncates text for a grid cell, to limit the data sent to the browser for each row. */
    public static String abbreviate(String text) {
        return text.codePointCount(0, text.length()) <= CELL_CHARS_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, CELL_CHARS_MAX)) + "…";
    }

    public final Operator operator() {
        return CurrentUser.operator();
    }

    public final void addToBar(Component... components) {
        bar.add(components);
    }

    /**
     * Adds a button to the action bar. It is hidden from users who lack permission for the action.
     */
    public final Button action(Action action, String id, Runnable onClick) {
        Button button = button(id, onClick);
        button.setVisible(may(action));
        addToBar(button);
        return button;
    }

    /** Returns whether a user is signed in who may run the action. */
    public final boolean may(Action action) {
        return CurrentUser.operatorOrNull() != null && operator().may(action);
    }

    public final Button button(String id, Runnable onClick) {
        Button button =
                new Button(getTranslation("button." + id), Clicks.once(() -> attempt(onClick)));
        button.setId(id);
        return button;
    }

    /** Runs an operation; if it fails, shows an error notification and returns false. */
    public final boolean attempt(Runnable work) {
        return attempt(work, e -> showError(ErrorMessages.text(this, e)));
    }

    /**
     * Runs an operation. An error is shown next to the field in {@code scope} that caused it, or as
     * a notification if there is no such field.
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

    /**
     * Runs an operation, and names the broker groups that it has omitted. If it fails, calls the
     * handler and returns false.
     */
    public final boolean attempt(Runnable work, Consumer<ManagementException> onError) {
        return handleErrors(() -> showOmitted(Omissions.during(work)), onError);
    }

    /** Runs a form's work. The form shows its error, also one that occurs in the background. */
    final boolean submit(Form form, Runnable work) {
        submitted = form;
        try {
            return attempt(work, form::showError);
        } finally {
            submitted = null;
        }
    }

    private void showOmitted(List<String> groups) {
        if (!groups.isEmpty()) {
            notification(getTranslation("liveness.omitted", String.join(", ", groups)))
                    .addThemeName("warning");
        }
    }

    /** Reloads the view's data, and shows the error if that fails. */
    final void attemptRefresh() {
        if (handleErrors(this::refresh, this::showFailedRefresh)) {
            setUnknown(Unknown.FAILED_REFRESH, false);
        }
    }

    void showFailedRefresh(ManagementException e) {
        showError(ErrorMessages.text(this, e));
        setUnknown(Unknown.FAILED_REFRESH, !isRefusal(e));
    }

    /** Returns whether an error is a definite answer, and so no sign of an outage. */
    static boolean isRefusal(ManagementException e) {
        return e.reason() == ManagementException.Reason.NOT_FOUND
                || e.reason() == ManagementException.Reason.NOT_ALLOWED;
    }

    /** Why a page's tables may lack rows. */
    public enum Unknown {
        FAILED_REFRESH,
        BROKER_GROUP
    }

    /** Makes the page's empty tables say that their content is unknown, while a cause holds. */
    public final void setUnknown(Unknown cause, boolean holds) {
        if (holds ? unknown.add(cause) : unknown.remove(cause)) {
            RowFilter.grids(this).forEach(grid -> grid.setUnknown(!unknown.isEmpty()));
        }
    }

    private boolean handleErrors(Runnable work, Consumer<ManagementException> onError) {
        try {
            work.run();
            return true;
        } catch (ManagementException e) {
            if (e.reason() == ManagementException.Reason.NOT_SIGNED_IN) {
                CurrentUser.signOut();
            } else {
                onError.accept(e);
            }
            return false;
        }
    }

    /**
     * Runs a slow operation on a background thread. On success, shows the message {@code done} and
     * refreshes the view.
     */
    public final void inBackground(Runnable work, String done) {
        inBackground(
                work,
                () -> {
                    showInfo(done);
                    refresh();
                });
    }

    /**
     * Runs a slow operation on a background thread. On success, runs {@code then} with the UI
     * locked. A dialog that has submitted it stays open meanwhile, and shows a failure; otherwise a
     * notification does.
     */
    public final void inBackground(Runnable work, Runnable then) {
        Form form = submitted;
        if (form == null) {
            inBackground(work, then, ConsoleView::showError);
            return;
        }
        form.awaitBackground();
        Runnable finish =
                () -> {
                    form.finish();
                    then.run();
                };
        start(work, finish, form::showError);
    }

    /**
     * Runs a slow operation on a background thread. Then, with the UI locked, runs {@code then} on
     * success or passes the error message to {@code onError}. A dialog that has submitted it closes
     * at once.
     */
    public final void inBackground(Runnable work, Runnable then, Consumer<String> onError) {
        start(work, then, e -> onError.accept(ErrorMessages.text(this, e)));
    }

    private void start(Runnable work, Runnable then, Consumer<ManagementException> handler) {
        UI ui = UI.getCurrent();
        Thread _ =
                Thread.ofVirtual()
                        .name("console-action")
                        .start(() -> {
                            Runnable outcome = outcome(work, then);
                            ui.accessLater(() -> attempt(outcome, handler), () -> {}).run();
                        });
    }

    private static Runnable outcome(Runnable work, Runnable then) {
        try {
            List<String> omitted = Omissions.during(work);
            return () -> {
                omitted.forEach(Omissions::add);
                then.run();
            };
        } catch (ManagementException e) {
            return () -> {
                throw e;
            };
        }
    }

    public final void showInfo(String text) {
        notification(text).addThemeName("contrast");
    }

    public static void showError(String text) {
        notification(text).addThemeName("error");
    }

    private static Notification notification(String text) {
        return Notification.show(text, NOTIFICATION_MS, Notification.Position.BOTTOM_CENTER);
    }

    /**
     * Asks before an irreversible action. Cancel has the focus, so that a stray Enter does nothing.
     *
     * @param action the id of a button whose text names the action, such as {@code delete-topic}
     */
    public final void confirm(
            String action, String question, String consequence, Runnable confirmed) {
        new Form(this, question)
                .with(new Paragraph(consequence))
                .openAsConfirmation("button." + action, confirmed);
    }

    /** Shows what a {@link Links#filtered} URL names. */
    protected void reveal(String text) {
        filter.setValue(text);
    }

    @Override
    public void beforeEnter(BeforeEnterEvent event) {
        event.getLocation()
                .getQueryParameters()
                .getSingleParameter(Links.FILTER)
                .ifPresent(this::reveal);
        if (CurrentUser.operatorOrNull() != null) {
            attemptRefresh();
        }
    }

    @Override
    public final String getPageTitle() {
        return InstallationLabel.pageTitle(this, title.getText());
    }
}
