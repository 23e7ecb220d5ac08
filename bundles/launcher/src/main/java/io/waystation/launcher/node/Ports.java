package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Role;
import io.waystation.launcher.home.StartException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Set;

/**
 * Tries, before anything is started, whether the roles' ports are free: that gives the one clear
 * sentence which a bind deep inside a component would bury. The role itself still has to say so
 * when the port is taken a moment later.
 */
final class Ports {

    private static final Map<Role, String> OF_ROLE =
            Map.of(
                    Role.NAMESERVER,
                    "nameserver.port",
                    Role.BROKER,
                    "broker.port",
                    Role.CONSOLE,
                    "console.port");

    private Ports() {}

    static void check(Settings settings, Set<Role> roles) {
        for (Role role : roles) {
            String key = OF_ROLE.get(role);
            if (key != null && settings.port(key) != 0) {
                tryOpen(settings, key, addressKey(settings, role));
            }
        }
    }

    /** The setting that says on which address the role's port is opened. */
    private static String addressKey(Settings settings, Role role) {
        boolean isOwn = role == Role.CONSOLE && !settings.text("console.address").isEmpty();
        return isOwn ? "console.address" : "bind.address";
    }

    private static void tryOpen(Settings settings, String key, String addressKey) {
        String bind = settings.text(addressKey);
        try (ServerSocket socket = new ServerSocket()) {
            // As servers do: connections of an earlier run that are still closing do not count.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(bind), settings.port(key)));
        } catch (UnknownHostException e) {
            throw new StartException(
                    settings.source(addressKey)
                            + ": "
                            + addressKey
                            + "="
                            + bind
                            + " cannot be resolved",
                    e);
        } catch (IOException e) {
            throw new StartException(
                    key
                            + " "
                            + settings.port(key)
                            + " cannot be opened on "
                            + bind
                            + " ("
                            + e.getMessage()
                            + "): stop the process that uses it, or choose another port with "
                            + key
                            + " in etc/waystation.properties or -D "
                            + key
                            + "=<port>",
                    e);
        }
    }
}
