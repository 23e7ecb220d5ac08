package io.waystation.spi.management;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Map;

/**
 * An operation that a plugin offers to operators. Register it as an OSGi service; the node checks
 * the caller's role and audits each run.
 *
 * <p>Methods may be called concurrently. Only {@link #preview} and {@link #run} may block; the
 * caller waits 30 seconds for them. They throw {@link IllegalArgumentException} to reject their
 * arguments. Arguments appear in the audit log, so they must not be secrets.
 */
@ConsumerType
public interface PluginAction {

    /** Returns a name that is unique within the plugin, such as {@code flush-cache}. */
    String name();

    /** Returns one sentence that describes the action. */
    String summary();

    /** Returns the names of the arguments. A request must give exactly these. */
    default List<String> parameters() {
        return List.of();
    }

    /**
     * Returns whether the action and its preview need the administrator instead of the operator
     * role.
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
