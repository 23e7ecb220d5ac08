package io.waystation.internal.access;

import org.osgi.annotation.versioning.ProviderType;

/** The node service that says which protocol plugins the operator has enabled. */
@ProviderType
public interface ClientProtocols {
    /** Returns whether a protocol may listen. Polled every second; thread-safe and non-blocking. */
    boolean isEnabled(String protocol);

    /** Returns whether clients' namespaces have their own topics. Thread-safe and non-blocking. */
    boolean separatesNamespaces();
}
