package io.waystation.internal.access;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/** The node service that reports the ports of protocol plugins. */
@ProviderType
public interface ClientPorts {
    /** Returns the ports of each running plugin, by protocol name. Thread-safe and non-blocking. */
    List<ClientPort> ports();
}
