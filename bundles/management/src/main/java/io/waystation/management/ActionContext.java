package io.waystation.management;

import java.util.function.Supplier;

/**
 * Runs actions on behalf of one authenticated user. Thread-safe.
 *
 * <p>Each call checks the session and the user's current role first, and throws a {@link
 * ManagementException} (NOT_SIGNED_IN or NOT_ALLOWED) without running the work if the check fails.
 */
public interface ActionContext {

    /** Returns the user's name, as it appears in the audit log. */
    String user();

    /** Returns the address from which the user connected. */
    String address();

    /** Runs a query. Queries are not audited. */
    <T> T read(Action action, Supplier<T> work);

    /**
     * Runs a preview, which computes what an action would do without applying it. The action must
     * declare a preview role.
     */
    <T> T preview(Action action, Supplier<T> work);

    /** Runs a change and audits it, whether it succeeds, fails or is denied. */
    <T> T apply(Action action, Change change, Supplier<T> work);

    /** Runs and audits a change that has no result. */
    default void change(Action action, Change change, Runnable work) {
        boolean unused =
                apply(
                        action,
                        change,
                        () -> {
                            work.run();
                            return true;
                        });
    }
}
