package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.HasValidation;
import com.vaadin.flow.component.HasValue;
import com.vaadin.flow.component.Key;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.dialog.Dialog;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.orderedlayout.FlexComponent;
import com.vaadin.flow.component.orderedlayout.VerticalLayout;
import com.vaadin.flow.component.progressbar.ProgressBar;
import com.vaadin.flow.component.textfield.IntegerField;
import com.vaadin.flow.component.textfield.TextArea;

import io.waystation.management.ManagementException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A dialog with input fields. It runs its work once, stays open until that has succeeded, also in
 * the background, and shows the error if it fails. Callers must hold the session lock.
 */
public final class Form {
    private final ConsoleView view;
    private final Dialog dialog = new Dialog();
    private final VerticalLayout fields = new VerticalLayout();
    private final Div problem = new Div();
    private final ProgressBar progress = new ProgressBar();
    private final Button cancel = new Button("", Clicks.once(dialog::close));
    private final Button submit = new Button();
    private final List<Check> checks = new ArrayList<>();
    private @Nullable HasValidation rejected;
    private boolean isDestructive;

    /** What follows successful work, once the dialog has closed. */
    private Runnable afterwards;

    /** Whether the submitted work awaits a background thread or the answer to a question. */
    private boolean isPending;

    private record Check(HasValidation field, BooleanSupplier isValid, String message) {}

    public Form(ConsoleView view, String title) {
        this.view = view;
        dialog.setHeaderTitle(title);
        dialog.addClassName("form");
        // The second click of a double-click on the opening button lands outside the dialog.
        dialog.setCloseOnOutsideClick(false);
        afterwards = view::attemptRefresh;
        progress.setIndeterminate(true);
        fields.setPadding(false);
        fields.setAlignItems(FlexComponent.Alignment.STRETCH);
        problem.addClassName("form-problem");
        problem.getElement().setAttribute("role", "alert");
        dialog.add(fields, problem, progress);
        setBusy(false);
    }

    public Form with(Component... components) {
        fields.add(components);
        return this;
    }

    /** Marks the action as irreversible. Its button is red, and Enter does not press it. */
    public Form destructive() {
        isDestructive = true;
        return this;
    }

    /** Widens the dialog for tables and long texts. */
    public Form wide() {
        dialog.setWidth("44rem");
        return this;
    }

    /** Widens the dialog for four columns of fields, so that what follows them stays in view. */
    public Form extraWide() {
        dialog.setWidth("68rem");
        return this;
    }

    /** Adds a check that runs on submit. A field shows the message of its first failed check. */
    public Form check(
            HasValidation field, BooleanSupplier isValid, String messageKey, Object... arguments) {
        checks.add(new Check(field, isValid, view.getTranslation(messageKey, arguments)));
        return this;
    }

    public <F extends HasValidation & HasValue<?, ?>> Form require(F field) {
        return check(field, () -> !field.isEmpty(), "field.required");
    }

    /**
     * Adds a validation that the field's value is between {@code min} and {@code max}, inclusive.
     */
    public Form requireRange(IntegerField field, int min, int max) {
        return check(
                field,
                () -> !field.isEmpty() && field.getValue() >= min && field.getValue() <= max,
                "field.range",
                min,
                max);
    }

    /** Opens the dialog; {@code work} runs when it is submitted with valid input. */
    public void open(String submitKey, Runnable work) {
        cancel.setId("cancel");
        dialog.getFooter().add(cancel);
        openWithButton(submitKey, work);
    }

    /** Implements {@link ConsoleView#confirm}. */
    void openAsConfirmation(String submitKey, Runnable work) {
        // The work may delete what the page shows, so it decides whether to refresh.
        afterwards = () -> {};
        dialog.addClassName("confirmation");
        dialog.setRole("alertdialog");
        destructive().open(submitKey, work);
        submit.setId("confirm");

        cancel.focus();
    }

    /**
     * Lets the submitted work ask before it continues with {@code confirmed}. The form stays open
     * behind the question, so that the user can decline and correct the input.
     *
     * @param action the id of a button whose text names the action
     */
    public void ask(String action, String question, String consequence, Runnable confirmed) {
        isPending = true;
        dialog.addClassName("asking");
        view.confirm(action, question, consequence, () -> submit(confirmed));
    }

    /** Opens a dialog that only displays information, and therefore has nothing to cancel. */
    public void show(String closeKey) {
        openWithButton(closeKey, () -> {});
    }

    private void openWithButton(String submitKey, Runnable work) {
        checkNumbers(fields);
        submit.setText(view.getTranslation(submitKey));
        submit.addClickListener(Clicks.once(() -> submit(work)));
        submit.setId("submit");
        submit.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        // Bind the Enter key to the submit button, unless the dialog has a text area or a row
        // filter, where users press Enter without meaning to submit.
        if (isDestructive) {
            submit.addThemeVariants(ButtonVariant.LUMO_ERROR);
        } else if (!hasTextArea(fields) && !RowFilter.hasGrids(fields)) {
            submit.addClickShortcut(Key.ENTER).listenOn(dialog);
        }
        if (RowFilter.hasGrids(fields)) {
            dialog.getHeader().add(new RowFilter("dialog-filter", fields));
        }
        dialog.getFooter().add(submit);
        dialog.open();
    }

    private void checkNumbers(Component component) {
        if (component instanceof WholeNumberField field) {
            check(field, () -> !field.isVisible() || field.isReadable(), "field.whole");
        }
        component.getChildren().forEach(this::checkNumbers);
    }

    private static boolean hasTextArea(Component component) {
        return component instanceof TextArea || component.getChildren().anyMatch(Form::hasTextArea);
    }

    private void submit(Runnable work) {
        // A dialog that has closed still receives events until its animation ends.
        if (!dialog.isOpened() || progress.isVisible()) {
            return;
        }
        problem.setText("");
        if (rejected != null) {
            rejected.setInvalid(false);
        }
        isPending = false;
        if (validate() && view.submit(this, work) && !isPending) {
            finish();
        }
    }

    /** Keeps the dialog open until {@link #finish} or {@link #showError}. */
    void awaitBackground() {
        isPending = true;
        setBusy(true);
    }

    /** Closing a busy dialog does not cancel its work, and the button says so. */
    private void setBusy(boolean isBusy) {
        progress.setVisible(isBusy);
        submit.setEnabled(!isBusy);
        cancel.setText(view.getTranslation(isBusy ? "button.close" : "button.cancel"));
    }

    void finish() {
        dialog.close();
        afterwards.run();
    }

    void showError(ManagementException error) {
        setBusy(false);
        if (!dialog.isOpened()) {
            ConsoleView.showError(ErrorMessages.text(view, error));
            return;
        }
        rejected = ErrorMessages.showAtField(fields, error).orElse(null);
        if (rejected == null) {
            problem.setText(ErrorMessages.text(view, error));
        }
    }

    private boolean validate() {
        checks.forEach(check -> check.field.setInvalid(false));
        for (Check check : checks) {
            if (!check.field.isInvalid() && !check.isValid.getAsBoolean()) {
                ErrorMessages.show(check.field, check.message);
            }
        }
        return checks.stream().noneMatch(check -> check.field.isInvalid());
    }
}
