package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.dialog.Dialog;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.progressbar.ProgressBar;

import io.waystation.management.browse.BulkResend;
import io.waystation.webapp.ui.ConsoleView;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Runs a bulk resend in the background and shows its progress. Closing it stops the resend. */
final class ResendDialog extends Dialog {
    private static final long serialVersionUID = 1;

    private final ProgressBar bar = new ProgressBar();
    private final Paragraph status = new Paragraph();
    private final Button close = new Button(getTranslation("button.stop-resend"), event -> close());
    private final long total;
    private volatile boolean stopped;

    /**
     * Creates the dialog.
     *
     * @param total the number of messages to scan
     */
    ResendDialog(long total) {
        this.total = total;
        setHeaderTitle(getTranslation("button.resend-all"));
        setWidth("30rem");
        setCloseOnOutsideClick(false);
        status.setId("resend-progress");
        close.setId("close");
        add(bar, status);
        getFooter().add(close);
        addOpenedChangeListener(event -> stopped = !event.isOpened());
        addDetachListener(event -> stopped = true);
    }

    void run(ConsoleView view, Consumer<BulkResend.Progress> resend) {
        UI ui = UI.getCurrent();
        AtomicLong count = new AtomicLong();
        BulkResend.Progress progress =
                (scanned, resent) -> {
                    count.set(resent);
                    ui.accessLater(() -> showProgress(scanned, resent), () -> stopped = true).run();
                    return !stopped;
                };
        showProgress(0, 0);
        open();
        view.inBackground(
                () -> resend.accept(progress),
                () ->
                        finish(
                                view,
                                getTranslation(
                                        stopped ? "messages.resendStopped" : "messages.resent",
                                        count.get())),
                error -> {
                    status.addClassName("problem");
                    finish(view, error);
                });
    }

    private void showProgress(long scanned, long resent) {
        bar.setValue(Math.min(1, (double) scanned / Math.max(1, total)));
        status.setText(getTranslation("messages.resendProgress", scanned, total, resent));
    }

    private void finish(ConsoleView view, String outcome) {
        status.setText(outcome);
        close.setText(getTranslation("button.close"));
        if (stopped) {
            view.showInfo(outcome);
        }
        view.attempt(view::refresh);
    }
}
