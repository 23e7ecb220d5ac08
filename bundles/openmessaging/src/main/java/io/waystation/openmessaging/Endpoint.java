package io.waystation.openmessaging;

import io.openmessaging.api.Admin;
import io.openmessaging.api.exception.OMSRuntimeException;
import io.waystation.client.Waystation;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.Properties;

/**
 * The life cycle of a producer or consumer. Each has its own client, because it has its own
 * credentials, and can be started again after a shutdown. Thread-safe.
 *
 * @param <T> what exists only while the endpoint is started
 */
public abstract class Endpoint<T> implements Admin {
    final Namespace namespace;
    final MessageMapping messages;
    final Payloads payloads;
    private final DriverSettings settings;
    private volatile Optional<Credentials> credentials;
    private volatile @Nullable T running;
    private @Nullable Waystation client;

    Endpoint(DriverSettings settings) {
        this.settings = settings;
        namespace = settings.namespace();
        messages = new MessageMapping(namespace);
        payloads = new Payloads(settings);
        credentials = settings.credentials();
        // Report an invalid endpoint or trust store now, not at the start.
        settings.clientOptions();
    }

    /** Starts the producer or consumer. Called with this object's monitor. */
    abstract T open(Waystation client);

    /** Releases what closing the client does not. Called after the client has closed. */
    void release(T stopped) {}

    @Override
    public final synchronized void start() {
        if (client != null) {
            return;
        }
        Waystation opened =
                Errors.call(() ->
                        Waystation.connect(
                                settings.clientOptions().credentials(() -> credentials)));
        try {
            running = open(opened);
            client = opened;
        } catch (RuntimeException e) {
            opened.close();
            throw Errors.of(e);
        }
    }

    @Override
    public final void shutdown() {
        Waystation closing;
        T stopped;
        synchronized (this) {
            stopped = running;
            closing = client;
            client = null;
            running = null;
        }
        if (closing == null || stopped == null) {
            return;
        }
        // Close without the monitor: closing waits for listeners, which may call this object.
        try {
            closing.close();
        } finally {
            release(stopped);
        }
    }

    @Override
    public final boolean isStarted() {
        return running != null;
    }

    @Override
    public final boolean isClosed() {
        return running == null;
    }

    @Override
    public final void updateCredential(Properties properties) {
        Optional<Credentials> changed =
                DriverSettings.credentials(new DriverProperties(properties));
        if (!changed.isPresent()) {
            throw new OMSRuntimeException("Set ACCESS_KEY and SECRET_KEY");
        }
        credentials = changed;
    }

    final @Nullable T runningOrNull() {
        return running;
    }

    final T running() {
        T current = running;
        if (current == null) {
            throw new OMSRuntimeException(
                    "The producer or consumer is not running. Call start() first.");
        }
        return current;
    }
}
