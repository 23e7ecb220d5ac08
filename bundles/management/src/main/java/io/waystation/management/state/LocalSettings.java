package io.waystation.management.state;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * Reads and changes the settings file in this node's {@code etc} directory through the launcher.
 * Thread-safe.
 */
public record LocalSettings(BundleContext context) {

    private static final String SETTINGS = "(waystation.node=settings)";

    /** Returns all settings as they will apply at the next start. */
    public Map<String, String> read() {
        return change(Map.of());
    }

    /**
     * Writes changes to the settings file.
     *
     * @return all settings as they will apply at the next start
     * @throws IllegalArgumentException listing every error if the settings are invalid; nothing is
     *     changed then
     */
    public Map<String, String> change(Map<String, String> changes) {
        try {
            for (ServiceReference<?> reference :
                    context.getServiceReferences(UnaryOperator.class, SETTINGS)) {
                Object editor = context.getService(reference);
                if (editor != null) {
                    return edit(editor, changes);
                }
            }
            throw new ManagementException(Reason.FAILED, "This node's settings cannot be changed");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("unchecked") // The cast is safe, because the launcher registers its settings
    // editor service with this type.
    private static Map<String, String> edit(Object editor, Map<String, String> changes) {
        return ((UnaryOperator<Map<String, String>>) editor).apply(changes);
    }
}
