package io.waystation.launcher.osgi;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.launch.Framework;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Describes a hanging node start or shutdown. It lists the OSGi bundles that are still starting or
 * stopping, and the stack traces of the threads that start or stop them.
 */
final class BundleStates {

    private static final int FRAMES_MAX = 12;
    private static final String FELIX = "org.apache.felix.framework.";

    private BundleStates() {}

    static String describe(Framework framework, int state) {
        BundleContext context = framework.getBundleContext();
        List<String> names =
                context == null
                        ? List.of()
                        : Arrays.stream(context.getBundles())
                                .filter(bundle ->
                                        bundle.getBundleId() != 0 && bundle.getState() == state)
                                .map(Bundle::getSymbolicName)
                                .toList();
        String bundles =
                names.isEmpty() ? "no bundle in transition" : "bundle " + String.join(", ", names);
        return bundles + stacks();
    }

    private static String stacks() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(entry -> isStartingOrStoppingBundle(entry.getValue()))
                .map(BundleStates::stack)
                .collect(Collectors.joining());
    }

    /**
     * Returns whether a thread is starting or stopping a bundle. A thread inside an activator or
     * component has the framework's frames further down its stack.
     */
    private static boolean isStartingOrStoppingBundle(StackTraceElement[] stack) {
        return Arrays.stream(stack)
                .anyMatch(frame ->
                        frame.getClassName().startsWith(FELIX)
                                && (frame.getMethodName().equals("stopBundle")
                                        || frame.getMethodName().equals("startBundle")));
    }

    private static String stack(Map.Entry<Thread, StackTraceElement[]> entry) {
        return System.lineSeparator()
                + "  thread "
                + entry.getKey().getName()
                + Arrays.stream(entry.getValue())
                        .limit(FRAMES_MAX)
                        .map(frame -> System.lineSeparator() + "    at " + frame)
                        .collect(Collectors.joining());
    }
}
