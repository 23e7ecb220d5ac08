package io.waystation.webapp;

import io.waystation.webapp.tls.ServerKey;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Where the console listens, and how.
 *
 * @param bind where the port is opened
 * @param host by which browsers reach it
 * @param isOpen whether other machines reach it
 * @param isSecure whether it speaks HTTPS; on loopback only if it was asked for
 */
record ConsoleAddress(InetAddress bind, String host, boolean isOpen, boolean isSecure) {

    /**
     * @throws IllegalStateException with a message for the operator
     */
    static ConsoleAddress of(ConsoleComponent.Settings settings) {
        boolean isOwn = !settings.console_address().isEmpty();
        String name = isOwn ? settings.console_address() : settings.bind_address();
        InetAddress bind = resolve(name, isOwn ? "console.address" : "bind.address");
        boolean isOpen = !bind.isLoopbackAddress();
        String host = isOwn && !bind.isAnyLocalAddress() ? name : settings.advertised_address();
        if (host.isEmpty()) {
            host = name;
        }
        boolean isWanted = settings.console_tls() || !settings.console_tls_keystore().isEmpty();
        return new ConsoleAddress(
                bind,
                isOpen && isLoopback(host) ? ownName() : host,
                isOpen,
                isWanted || (isOpen && !settings.console_insecure()));
    }

    private static InetAddress resolve(String name, String setting) {
        try {
            return InetAddress.getByName(name);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(setting + " " + name + " is not known");
        }
    }

    private static boolean isLoopback(String host) {
        return host.equals("localhost") || host.equals("::1") || host.startsWith("127.");
    }

    private static String ownName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    /** Names and addresses that a certificate for it has to have. */
    Set<String> hosts() {
        Set<String> hosts = new LinkedHashSet<>(List.of("localhost", "127.0.0.1", host));
        if (!bind.isAnyLocalAddress()) {
            hosts.add(bind.getHostAddress());
        }
        hosts.removeIf(name -> name.contains("%"));
        return hosts;
    }

    String url(int port) {
        String name = host.contains(":") ? "[" + host + "]" : host;
        return (isSecure ? "https://" : "http://") + name + ":" + port;
    }

    /** One line for whoever starts the node. */
    String note(@Nullable ServerKey key) {
        if (key != null) {
            return (isOpen ? "open to other machines" : "for this machine only")
                    + " by HTTPS; its certificate's SHA-256 is "
                    + key.fingerprint();
        }
        return isOpen
                ? "open to other machines by plain HTTP (console.insecure=true): passwords are sent"
                        + " unencrypted"
                : "for this machine only; console.address=0.0.0.0 in etc/waystation.properties"
                        + " opens it to others, by HTTPS";
    }
}
