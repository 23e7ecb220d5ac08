package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.ManagementException;
import io.waystation.management.service.Operator;

import java.util.concurrent.Future;
import java.util.function.Predicate;

/**
 * A view that polls its data every few seconds and pushes changes to the browser. The browser greys
 * it out while the polls fail or hang.
 *
 * @param <T> the type of the displayed data
 */
public abstract class LiveView<T> extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Paragraph problem = new Paragraph();
    private final Div remedy = new Div();
    private transient volatile Predicate<Operator> hasRemedy = _ -> false;
    private long refreshes;
    private boolean hasFailed;

    public LiveView(String titleKey) {
        super(titleKey);
        problem.setId("problem");
        problem.addClassName("problem");
        problem.setVisible(false);
        remedy.setId("remedy");
        remedy.setVisible(false);
        add(problem, remedy);
        getElement().setAttribute("data-refreshes", "0");
        Ticker.whileAttached(this, this::tick);
    }

    /**
     * Fetches the view's data. Polls call this without the session lock, because it can be slow.
     */
    public abstract T fetch(Operator operator);

    public abstract void show(T data);

    @Override
    public final void refresh() {
        showCurrent(fetch(operator()));
    }

    /**
     * Offers a way on from the page of an object that does not exist.
     *
     * @param applies is called like {@link #fetch}
     */
    public final void offerIfMissing(Component link, Predicate<Operator> applies) {
        remedy.add(link);
        hasRemedy = applies;
    }

    private void showCurrent(T data) {
        showAnswer(() -> show(data));
    }

    private void showAnswer(Runnable content) {
        problem.setVisible(false);
        remedy.setVisible(false);
        hasFailed = false;
        getElement().removeAttribute("data-failed");
        getElement().removeAttribute("data-refused");
        content.run();
        setUnknown(Unknown.FAILED_REFRESH, hasFailed);
        if (!hasFailed) {
            // The browser measures the age of the data from each change of this attribute.
            getElement().setAttribute("data-refreshes", Long.toString(++refreshes));
        }
    }

    private void tick(UI ui, Operator operator) {
        try {
            T data = fetch(operator);
            Future<?> _ = ui.access(() -> showCurrent(data));
        } catch (ManagementException e) {
            Runnable update = isRefusal(e) ? refusal(operator, e) : () -> showFailure(e);
            Future<?> _ = ui.access(update::run);
        }
    }

    @Override
    final void showFailedRefresh(ManagementException e) {
        if (isRefusal(e)) {
            refusal(operator(), e).run();
        } else {
            super.showFailedRefresh(e);
        }
    }

    /** Returns the task that shows a refusal in place of the page's content and actions. */
    private Runnable refusal(Operator operator, ManagementException e) {
        try {
            boolean isOffered =
                    e.reason() == ManagementException.Reason.NOT_FOUND && hasRemedy.test(operator);
            return () -> showAnswer(() -> showRefusal(e, isOffered));
        } catch (ManagementException unknown) {
            return () -> showAnswer(() -> showRefusal(e, false));
        }
    }

    private void showRefusal(ManagementException e, boolean offersRemedy) {
        getElement().setAttribute("data-refused", true);
        showProblem(e);
        remedy.setVisible(offersRemedy);
    }

    /** Shows an error, and greys out the data until the next successful refresh. */
    protected final void showFailure(ManagementException e) {
        hasFailed = true;
        setUnknown(Unknown.FAILED_REFRESH, true);
        getElement().setAttribute("data-failed", true);
        showProblem(e);
    }

    /** Shows an error above the data until the next successful refresh. */
    protected final void showProblem(ManagementException e) {
        if (e.reason() == ManagementException.Reason.NOT_SIGNED_IN) {
            CurrentUser.leaveEndedSession();
        } else {
            problem.setText(ErrorMessages.text(this, e));
            problem.setVisible(true);
        }
    }
}
