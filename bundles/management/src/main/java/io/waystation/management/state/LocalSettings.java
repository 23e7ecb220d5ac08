package io.waystation.management.state;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

import java.util.Map;
import java.util.function.UnaryOperator;

/** The settings in this node's {@code etc}, which the launcher reads and changes. Any thread. */
public record LocalSettings(BundleContext context) {

    private static final String SETTINGS = "(waystation.node=settings)";

    /** All of them, as they hold from the next start on. */
    public Map<String, String> read() {
        return change(Map.of());
    }

    /**
     * Writes some into the file.
     *
     * @return all of them, as they hold from the next start on
     * @throws IllegalArgumentException when they cannot be, with each mistake; nothing is changed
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

    @SuppressWarnings("unchecked") // as the launcher promises
    private static Map<String, String> edit(Object editor, Map<String, String> changes) {
        return ((UnaryOperator<Map<String, String>>) editor).apply(changes);
    }
}
