package io.waystation.launcher.osgi;

import io.waystation.internal.settings.catalog.StrategyName;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;

import org.osgi.framework.AllServiceListener;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Waits until each expected role has registered a service with the property {@code
 * waystation.role}, and logs the roles that are still missing.
 *
 * <p>Only one thread may call {@link #await}. Service events arrive on the OSGi framework's
 * threads.
 */
public final class Readiness {

    static final String ROLE = "waystation.role";
    static final String ENDPOINT = "waystation.endpoint";
    static final String NOTE = "waystation.note";
    public static final String NOTE_PREFIX = "NOTE ";

    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);
    private static final String FILTER = "(" + ROLE + "=*)";
    private static final Duration FAILURE_POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final BundleContext context;
    private final Components components;
    private final Set<Role> expected;
    private final String strategy;
    private final Object changed = new Object();

    public Readiness(
            BundleContext context, Components components, Set<Role> expected, String strategy) {
        this.strategy = strategy;
        this.context = context;
        this.components = components;
        this.expected = expected.isEmpty() ? EnumSet.noneOf(Role.class) : EnumSet.copyOf(expected);
    }

    /**
     * Waits without a timeout, because a role's recovery can take arbitrarily long. Logs the
     * missing roles every ten seconds.
     *
     * @return the endpoints, in the order of the READY line
     * @throws StartException if a component of the installation has failed
     */
    public Map<Role, String> await() throws InterruptedException {
        ServiceListener listener = listen(this::signal);
        try {
            return awaitRoles();
        } finally {
            context.removeServiceListener(listener);
        }
    }

    /** Runs an action, which must not block, whenever the {@link #endpoints} may have changed. */
    public void onChange(Runnable action) {
        ServiceListener _ = listen(action);
    }

    private ServiceListener listen(Runnable action) {
        AllServiceListener listener = _ -> action.run();
        try {
            context.addServiceListener(listener, FILTER);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        return listener;
    }

    private Map<Role, String> awaitRoles() throws InterruptedException {
        long nextLogNs = System.nanoTime() + LOG_INTERVAL.toNanos();
        while (true) {
            Map<Role, String> endpoints = endpoints();
            components.throwIfAnyFailed();
            if (endpoints.keySet().containsAll(expected)) {
                return endpoints;
            }
            if (System.nanoTime() - nextLogNs >= 0) {
                nextLogNs += LOG_INTERVAL.toNanos();
                logMissingRoles(endpoints.keySet());
            }
            synchronized (changed) {
                changed.wait(FAILURE_POLL_INTERVAL.toMillis());
            }
        }
    }

    private void logMissingRoles(Set<Role> ready) {
        String roles =
                expected.stream()
                        .filter(role -> !ready.contains(role))
                        .map(Role::label)
                        .collect(Collectors.joining(", "));
        List<String> waiting = components.waiting();
        LOG.warn(
                "Not ready yet: {}{}",
                roles,
                waiting.isEmpty() ? "" : "; waiting components: " + String.join("; ", waiting));
        if (expected.contains(Role.BROKER)
                && !ready.contains(Role.BROKER)
                && !StrategyName.SHIPPED.contains(strategy)) {
            LOG.warn(
                    "broker.strategy '{}' is not shipped with Waystation: the broker waits until a"
                            + " plugin in plugins/ provides it",
                    strategy);
        }
    }

    private void signal() {
        synchronized (changed) {
            changed.notifyAll();
        }
    }

    /** Returns the current endpoints of the ready roles, in the order of the READY line. */
    public Map<Role, String> endpoints() {
        Map<Role, Set<String>> found = new EnumMap<>(Role.class);
        for (ServiceReference<?> reference : references()) {
            if (reference.getProperty(ROLE) instanceof String name
                    && reference.getProperty(ENDPOINT) instanceof String endpoint) {
                Role.of(name)
                        .ifPresent(role ->
                                found.computeIfAbsent(role, any -> new TreeSet<>()).add(endpoint));
            }
        }
        Map<Role, String> endpoints = new EnumMap<>(Role.class);
        found.forEach((role, texts) -> endpoints.put(role, String.join(",", texts)));
        return endpoints;
    }

    /** Returns the roles' startup notes for the operator, one line each. */
    public List<String> notes() {
        return references().stream()
                .filter(reference -> reference.getProperty(NOTE) instanceof String)
                .map(reference ->
                        NOTE_PREFIX
                                + reference.getProperty(ROLE)
                                + ": "
                                + reference.getProperty(NOTE))
                .toList();
    }

    private List<ServiceReference<?>> references() {
        try {
            ServiceReference<?>[] references = context.getAllServiceReferences(null, FILTER);
            return references == null ? List.of() : List.of(references);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
