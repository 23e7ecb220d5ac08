package io.waystation.test;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Describes a {@link TestBroker}. Immutable: each method returns a copy. An invalid value fails the
 * broker's start with its cause.
 */
public final class TestBrokerOptions {
    private final List<String> arguments;

    private TestBrokerOptions(List<String> arguments) {
        this.arguments = Collections.unmodifiableList(arguments);
    }

    /**
     * Describes a broker with the default settings.
     *
     * @throws IllegalArgumentException unless the number is 1 or 3
     */
    public static TestBrokerOptions nodes(int nodes) {
        if (nodes != 1 && nodes != 3) {
            throw new IllegalArgumentException("A test broker has 1 or 3 nodes, not " + nodes);
        }
        return new TestBrokerOptions(Collections.singletonList("--nodes=" + nodes));
    }

    /** Adds a setting of {@code waystation.properties} for every node. */
    public TestBrokerOptions setting(String key, String value) {
        return with("-D" + key + "=" + value);
    }

    /** Adds an optional plugin, such as {@code migration-jms}, or the path of a plugin's jar. */
    public TestBrokerOptions plugin(String name) {
        return with("--plugin=" + name);
    }

    /** Applies a definitions file, with topics, policies and permissions, at the start. */
    public TestBrokerOptions definitions(Path file) {
        return with("--definitions=" + file.toAbsolutePath());
    }

    /**
     * Adds a client user, and turns access control on. The user's permissions come from the
     * {@linkplain #definitions definitions}. The keys are visible in the list of processes.
     */
    public TestBrokerOptions user(String accessKey, String secretKey) {
        return with("--user=" + accessKey + "=" + secretKey);
    }

    private TestBrokerOptions with(String argument) {
        List<String> more = new ArrayList<>(arguments);
        more.add(argument);
        return new TestBrokerOptions(more);
    }

    /** Returns the arguments of {@code waystation local-cluster serve}. */
    List<String> arguments() {
        return arguments;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TestBrokerOptions
                && ((TestBrokerOptions) other).arguments.equals(arguments);
    }

    @Override
    public int hashCode() {
        return arguments.hashCode();
    }
}
