package io.waystation.webapp.ui;

import com.vaadin.flow.component.UI;
import com.vaadin.flow.server.VaadinServletService;

import jakarta.servlet.ServletContext;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Has open views look again every few seconds, all of them by one thread. */
public final class Ticker {

    public static final String NAME = Ticker.class.getName();
    private static final long PERIOD_MS = 2_000;

    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    work -> {
                        Thread made = new Thread(work, "console-ticker");
                        made.setDaemon(true);
                        return made;
                    });

    /** The one of the web application. */
    public static Ticker of(UI ui) {
        VaadinServletService service = (VaadinServletService) ui.getSession().getService();
        ServletContext context = service.getServlet().getServletContext();
        return (Ticker) context.getAttribute(NAME);
    }

    /**
     * @return ends it
     */
    public Runnable every(Runnable work) {
        Future<?> ticking =
                thread.scheduleWithFixedDelay(work, PERIOD_MS, PERIOD_MS, TimeUnit.MILLISECONDS);
        return () -> ticking.cancel(false);
    }

    public void close() {
        thread.shutdownNow();
    }
}
