package io.waystation.webapp.ui.messaging;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.button.Button;
import com.vaadin.flow.component.dialog.Dialog;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.progressbar.ProgressBar;

import io.waystation.management.messaging.browse.BulkResend;
import io.waystation.webapp.ui.Clicks;
import io.waystation.webapp.ui.ConsoleView;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Runs a bulk resend or a redelivery in the background and shows its progress. Closing it stops the
 * run.
 */
final class ResendDialog extends Dialog {
    private static final long serialVersionUID = 1;

    /** The id of the status line, and the translation keys of the texts. */
    enum Kind {
        RESEND(
                "resend-progress",
                "button.resend-all",
                "messages.resendProgress",
                "messages.resent",
                "messages.resendStopped"),
        REDELIVERY(
                "redelivery-progress",
                "redelivery.running",
                "redelivery.progress",
                "redelivery.done",
                "redelivery.stopped");

        private final String id;
        private final String title;
        private final String progress;
        private final String done;
        private final String stopped;

        Kind(String id, String title, String progress, String done, String stopped) {
            this.id = id;
            this.title = title;
            this.progress = progress;
            this.done = done;
            this.stopped = stopped;
        }
    }

    private final ProgressBar bar = new ProgressBar();
    private final Paragraph status = new Paragraph();
    private final Button close =
            new Button(getTranslation("button.stop-resend"), Clicks.once(this::close));
    private final Kind kind;
    private final long total;
    private volatile boolean stopped;

    /**
     * Creates the dialog.
     *
     * @param total the number of messages to scan
     */
    ResendDialog(Kind kind, long total) {
        this.kind = kind;
        this.total = total;
        setHeaderTitle(getTranslation(kind.title));
        setWidth("30rem");
        setCloseOnOutsideClick(false);
        status.setId(kind.id);
        close.setId("close");
        add(bar, status);
        getFooter().add(close);
        addOpenedChangeListener(event -> stopped = !event.isOpened());
        addDetachListener(event -> stopped = true);
    }

    void run(ConsoleView view, Consumer<BulkResend.Progress> resend) {
        UI ui = UI.getCurrent();
        AtomicLong count = new AtomicLong();
        AtomicLong skipped = new AtomicLong();
        BulkResend.Progress progress =
                (scanned, resent) -> {
                    count.set(resent);
                    skipped.set(scanned - resent);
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
                                        stopped ? kind.stopped : kind.done,
                                        count.get(),
                                        skipped.get())),
                error -> {
                    status.addClassName("problem");
                    finish(view, error);
                });
    }

    private void showProgress(long scanned, long resent) {
        bar.setValue(Math.min(1, (double) scanned / Math.max(1, total)));
        status.setText(getTranslation(kind.progress, scanned, total, resent));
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
