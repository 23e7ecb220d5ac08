package io.waystation.management;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Runs actions on behalf of one authenticated user. Thread-safe.
 *
 * <p>Each call checks the session and the user's current role first, and throws a {@link
 * ManagementException} (NOT_SIGNED_IN or NOT_ALLOWED) without running the work if the check fails.
 *
 * <p>A call concerns the whole cluster, and so is closed to roles that are limited to names, unless
 * it goes through {@link #on}, {@link #filtered} or {@link #list}.
 */
public interface ActionContext {

    /** Returns the user's name, as it appears in the audit log. */
    String user();

    /** Returns the address from which the user connected. */
    String address();

    /**
     * Returns a context whose calls concern only these resources, and those declared before. The
     * user needs each of them.
     */
    ActionContext on(Resource... resources);

    /** Returns a context for work that itself omits whatever is not {@link #permitted}. */
    default ActionContext filtered() {
        return on();
    }

    /** Returns a test for the resources on which the user may now run the action. */
    Predicate<Resource> permitted(Action action);

    /**
     * Returns a test for whether the user may read the body of a message, given the topic or
     * destination to which it was first sent. A test that passes is audited.
     *
     * @param source where the messages are stored
     * @param selection describes the read for the audit log
     */
    Predicate<Resource> bodies(Resource source, Change selection);

    /** Runs a query for a list, and returns the rows that the user may see. */
    default <T> List<T> list(
            Action action, Function<T, Resource> resource, Supplier<List<T>> work) {
        Predicate<Resource> isPermitted = permitted(action);
        return filtered().read(action, work).stream()
                .filter(row -> isPermitted.test(resource.apply(row)))
                .toList();
    }

    /** Only checks that the user may run the action. */
    default void require(Action action) {
        boolean _ = read(action, () -> true);
    }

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
        boolean _ =
                apply(
                        action,
                        change,
                        () -> {
                            work.run();
                            return true;
                        });
    }
}
