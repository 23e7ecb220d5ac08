package io.waystation.launcher.cli;

import io.waystation.apiclient.ApiClient;
import io.waystation.launcher.home.Home;
import io.waystation.launcher.home.NodeLock;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;
import io.waystation.launcher.node.NodeState;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Connects to the HTTP API of the node that runs in a home directory. Stateless. */
public final class LocalApi {

    private LocalApi() {}

    /**
     * Signs in to the local node with the key in its data directory.
     *
     * @param timeout the timeout of each request
     * @throws StartException if the node is not running or has no API
     */
    public static ApiClient connect(Home home, Duration timeout) throws IOException {
        return ApiClient.local(url(home), home.data(), timeout);
    }

    /** Signs in to the local node as a user; otherwise like {@link #connect(Home, Duration)}. */
    public static ApiClient connect(Home home, String user, String password, Duration timeout)
            throws IOException {
        return ApiClient.local(url(home), home.data(), user, password, timeout);
    }

    /** Throws, with the reason, unless the local node passes its readiness check. */
    public static void requireReady(Home home, Duration timeout) throws IOException {
        ApiClient.requireReady(url(home), home.data(), timeout);
    }

    /** Returns the URL of the running node's API. */
    public static String url(Home home) throws IOException {
        if (!NodeLock.isHeld(home.requireAccess())) {
            throw new StartException(
                    "No node is running in "
                            + home.root()
                            + "; start it, or select a node with --home or --console");
        }
        // A node without the console role publishes its API URL in this file. Other nodes serve the
        // API at the console's URL.
        Path apiUrl = home.data().resolve("api-url");
        if (Files.exists(apiUrl)) {
            return Files.readString(apiUrl);
        }
        return NodeState.read(home)
                .map(state -> state.roles().get(Role.CONSOLE.label()))
                .orElseThrow(() ->
                        new StartException(
                                "The node has no HTTP API or is not ready; select"
                                        + " another node with --console"));
    }
}
