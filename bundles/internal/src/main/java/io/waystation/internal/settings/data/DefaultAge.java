package io.waystation.internal.settings.data;

/**
 * The age at which consumed messages are deleted while {@link #KEY} is not set. Stateless.
 *
 * @see UnsetLimits
 */
public final class DefaultAge {
    /** The setting that replaces the default age. */
    public static final String KEY = "broker.retention.hours";

    /** The default age in hours. */
    public static final long HOURS = 72;

    private DefaultAge() {}
}
