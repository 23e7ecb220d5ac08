package io.waystation.webapp.ui.messaging.quarantine;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.button.ButtonVariant;
import com.vaadin.flow.component.dialog.Dialog;
import com.vaadin.flow.component.grid.Grid;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.progressbar.ProgressBar;

import io.waystation.management.messaging.quarantine.QuarantinedTail;
import io.waystation.management.messaging.quarantine.Quarantines;
import io.waystation.management.messaging.quarantine.Republished;
import io.waystation.management.messaging.quarantine.Republished.Count;
import io.waystation.management.service.Operator;
import io.waystation.webapp.ui.Clicks;
import io.waystation.webapp.ui.ConsoleView;
import io.waystation.webapp.ui.DataGrid;
import io.waystation.webapp.ui.RowFilter;

import java.util.concurrent.Future;

/**
 * A dialog that previews and then republishes messages that were truncated from the end of a log
 * and quarantined. Closing it stops a preview or republish operation that is in progress.
 */
final class RepublishDialog extends Dialog {

    private static final long serialVersionUID = 1;

    private final ConsoleView view;
    private final transient QuarantinedTail tail;
    private final ProgressBar progress = new ProgressBar();
    private final Grid<Count> counts = new DataGrid<>();
    private final Button submit = new Button();

    /** Set when the dialog closes; the background thread reads it to stop early. */
    private volatile boolean isClosed;

    RepublishDialog(ConsoleView view, QuarantinedTail tail) {
        this.view = view;
        this.tail = tail;
        setHeaderTitle(getTranslation("quarantine.republish", tail.group()));
        progress.setMax((double) Math.max(1, tail.messages()));
        counts.setId("republished");
        counts.setAllRowsVisible(true);
        counts.addColumn(Count::topic).setHeader(getTranslation("topics.name"));
        counts.addColumn(Count::messages).setHeader(getTranslation("messages.title"));
        counts.addColumn(count -> getTranslation("republished." + count.result().name()))
                .setHeader(getTranslation("quarantine.result"));
        ConsoleView.autoSizeColumns(counts);
        add(new Paragraph(getTranslation("quarantine.republishHelp")), progress, counts);
        getHeader().add(new RowFilter("dialog-filter", counts));
        setWidth("40rem");
        submit.setId("submit");
        submit.setText(getTranslation("button.republish"));
        submit.addThemeVariants(ButtonVariant.LUMO_PRIMARY);
        submit.addClickListener(Clicks.once(() -> run(false)));
        Button close = new Button(getTranslation("button.close"), Clicks.once(this::close));
        close.setId("close");
        getFooter().add(close, submit);
        addDetachListener(event -> isClosed = true);
    }

    /** Opens the dialog and starts the preview. */
    void openWithPreview() {
        open();
        run(true);
    }

    private void run(boolean isPreview) {
        submit.setEnabled(false);
        Operator operator = view.operator();
        UI ui = UI.getCurrent();
        view.inBackground(
                () ->
                        operator.feature(Quarantines.class)
                                .republish(
                                        tail.id(),
                                        isPreview,
                                        soFar -> {
                                            Future<?> _ = ui.access(() -> show(soFar));
                                            return !isClosed;
                                        }),
                () -> submit.setVisible(isPreview));
    }

    private void show(Republished soFar) {
        boolean isComplete = soFar.next() < 0;
        progress.setValue(
                isComplete
                        ? progress.getMax()
                        : Math.min(progress.getMax(), (double) soFar.next()));
        counts.setItems(soFar.counts());
        submit.setEnabled(isComplete);
    }
}
