package io.waystation.system;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/** Attaches the tail of the server's log to a test failure. */
public final class LogOnFailure implements TestExecutionExceptionHandler {

    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure)
            throws Throwable {
        context.getTestInstance()
                .filter(ClientTest.class::isInstance)
                .map(ClientTest.class::cast)
                .ifPresent(test -> failure.addSuppressed(new ServerLog(test.server().logTail())));
        throw failure;
    }

    /**
     * An exception whose message holds the last lines of the server's log, so that they appear in
     * the test report.
     */
    private static final class ServerLog extends Exception {
        ServerLog(String tail) {
            super(tail, null, false, false);
        }
    }
}
