package io.waystation.webapp.ui;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.html.Paragraph;

import io.waystation.management.ManagementException;
import io.waystation.management.service.Operator;

import java.util.concurrent.Future;

/**
 * A view that looks again every few seconds, and has the node push what has changed.
 *
 * @param <T> what it shows
 */
public abstract class LiveView<T> extends ConsoleView {

    private static final long serialVersionUID = 1;

    private final Paragraph problem = new Paragraph();

    public LiveView(String titleKey) {
        super(titleKey);
        problem.setId("problem");
        problem.addClassName("problem");
        problem.setVisible(false);
        add(problem);
        Ticker.whileAttached(this, this::tick);
    }

    /** Asks the cluster; outside of the session, since it can take its time. */
    public abstract T look(Operator operator);

    public abstract void show(T seen);

    @Override
    public final void refresh() {
        show(look(operator()));
    }

    private void tick(UI ui, Operator operator) {
        try {
            T seen = look(operator);
            Future<?> unused =
                    ui.access(
                            () -> {
                                problem.setVisible(false);
                                show(seen);
                            });
        } catch (ManagementException e) {
            Future<?> unused = ui.access(() -> tellProblem(e));
        }
    }

    /** Shows an error above the data until the next successful refresh. */
    protected final void tellProblem(ManagementException e) {
        if (e.reason() == ManagementException.Reason.NOT_SIGNED_IN) {
            CurrentUser.end();
        } else {
            problem.setText(ErrorMessages.text(this, e));
            problem.setVisible(true);
        }
    }
}
