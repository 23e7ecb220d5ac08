package io.waystation.webapp;

import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

import java.util.function.Supplier;

/**
 * Creates and starts a handler for the first request. The console's pages thus cost no time or
 * memory on the nodes where nobody opens them. Thread-safe.
 */
final class LazyHandler extends Handler.Wrapper {
    private final Supplier<Handler> factory;
    private volatile boolean isReady;

    LazyHandler(Supplier<Handler> factory) {
        super(true);
        this.factory = factory;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) throws Exception {
        if (!isReady) {
            startHandler();
        }
        return super.handle(request, response, callback);
    }

    /** If this fails, the request fails and the next one tries again. */
    private synchronized void startHandler() throws Exception {
        if (isReady) {
            return;
        }
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(LazyHandler.class.getClassLoader());
        try {
            Handler handler = factory.get();
            setHandler(handler);
            manage(handler);
            handler.start();
            isReady = true;
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
