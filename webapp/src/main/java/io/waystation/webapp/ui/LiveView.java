package io.waystation.webapp.ui;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.ManagementException;
import io.waystation.management.service.Operator;

import java.util.concurrent.Future;

/**
 * A view that polls its data every few seconds and pushes changes to the browser. The browser greys
 * it out while the polls fail or hang.
 *
 * @param <T> the type of the displayed data
 */
public abstract class LiveView<T> extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Paragraph problem = new Paragraph();
    private long refreshes;
    private boolean hasFailed;

    public LiveView(String titleKey) {
        super(titleKey);
        problem.setId("problem");
        problem.addClassName("problem");
        problem.setVisible(false);
        add(problem);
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

    private void showCurrent(T data) {
        problem.setVisible(false);
        hasFailed = false;
        getElement().removeAttribute("data-failed");
        show(data);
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
            Future<?> _ = ui.access(() -> showFailure(e));
        }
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
