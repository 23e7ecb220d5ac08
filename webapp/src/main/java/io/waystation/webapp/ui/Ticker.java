package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.component.UIDetachedException;
import com.vaadin.flow.server.VaadinServletService;

import io.waystation.management.service.Operator;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Runs the periodic refreshes of open pages on a small shared pool. Thread-safe. */
public final class Ticker {
    /** The name of the servlet context attribute that holds the {@code Ticker}. */
    public static final String NAME = Ticker.class.getName();

    private static final Logger LOG = LoggerFactory.getLogger(Ticker.class);
    private static final long PERIOD_MS = 2_000;

    /**
     * The pool size. There are several threads so that a refresh blocked on an unreachable broker
     * does not freeze other pages.
     */
    private static final int THREADS = 8;

    private final ScheduledExecutorService pool =
            Executors.newScheduledThreadPool(
                    THREADS, Thread.ofVirtual().name("console-ticker").factory());

    /** Runs a task periodically, without the session lock, while a component is attached. */
    public static void whileAttached(Component component, BiConsumer<UI, Operator> task) {
        component.addAttachListener(attached -> {
            Operator operator = CurrentUser.operatorOrNull();
            if (operator != null) {
                UI ui = attached.getUI();
                Future<?> scheduled = of(ui).schedule(() -> task.accept(ui, operator));
                component.addDetachListener(detached -> {
                    detached.unregisterListener();
                    scheduled.cancel(false);
                });
            }
        });
    }

    private static Ticker of(UI ui) {
        VaadinServletService service = (VaadinServletService) ui.getSession().getService();
        return (Ticker) service.getServlet().getServletContext().getAttribute(NAME);
    }

    private Future<?> schedule(Runnable task) {
        return pool.scheduleWithFixedDelay(
                () -> run(task), PERIOD_MS, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (UIDetachedException e) {
            LOG.debug("A page was closed during its refresh");
        } catch (RuntimeException e) {
            if (!pool.isShutdown()) {
                LOG.warn("Failed to refresh a console page", e);
            }
        }
    }

    public void close() {
        pool.shutdownNow();
    }
}
