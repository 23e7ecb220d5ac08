package io.waystation.spi.management;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;

/**
 * An operation that a plugin offers to operators. Register it as an OSGi service; the node checks
 * the caller's role and audits each run.
 *
 * <p>Methods may be called concurrently. Only {@link #preview} and {@link #run} may block, and the
 * caller waits up to 30 seconds for them. These two methods reject invalid arguments by throwing
 * {@link IllegalArgumentException}. Arguments appear in the audit log, so they must not be secrets.
 */
@ConsumerType
public interface PluginAction {

    /**
     * Returns the action's name, such as {@code flush-cache}. It must be unique within the plugin.
     */
    String name();

    /** Returns one sentence that describes the action. */
    String summary();

    /**
     * Returns the names of the action's arguments. A request must supply all of them and no others.
     */
    default List<String> parameters() {
        return List.of();
    }

    /**
     * Returns whether running or previewing the action requires the administrator role. Otherwise
     * the operator role is enough.
     */
    default boolean requiresAdministrator() {
        return false;
    }

    /** Describes what {@link #run} would do, without changing anything. */
    default String preview(Map<String, String> arguments) throws Exception {
        return summary();
    }

    /** Runs the action and describes the result. */
    String run(Map<String, String> arguments) throws Exception;
}
