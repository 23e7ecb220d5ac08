package io.waystation.webapp;

import io.waystation.webapp.tls.ServerKey;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The address and protocol of the console.
 *
 * @param bind the local address to bind
 * @param host the host name by which browsers reach the console
 * @param externalHost the same outside the nodes' network; may be empty
 * @param isOpen whether the console is reachable from other machines
 * @param isSecure whether the console uses HTTPS. On a loopback address, HTTPS must be enabled
 *     explicitly.
 */
record ConsoleAddress(
        InetAddress bind, String host, String externalHost, boolean isOpen, boolean isSecure) {

    /**
     * Derives the address from the node's settings.
     *
     * @throws IllegalStateException if the bind address cannot be resolved
     */
    static ConsoleAddress of(ConsoleComponent.Settings settings) {
        boolean hasConsoleAddress = !settings.console_address().isEmpty();
        String name = hasConsoleAddress ? settings.console_address() : settings.bind_address();
        InetAddress bind = resolve(name, hasConsoleAddress ? "console.address" : "bind.address");
        boolean isOpen = !bind.isLoopbackAddress();
        String host =
                hasConsoleAddress && !bind.isAnyLocalAddress()
                        ? name
                        : settings.advertised_address();
        if (host.isEmpty()) {
            host = name;
        }
        boolean isTlsRequested =
                settings.console_tls() || !settings.console_tls_keystore().isEmpty();
        return new ConsoleAddress(
                bind,
                isOpen && isLoopback(host) ? localHostName() : host,
                settings.external_address(),
                isOpen,
                isTlsRequested || (isOpen && !settings.console_insecure()));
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

    private static String localHostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost";
        }
    }

    /** Returns the host names and addresses that the console's certificate must cover. */
    Set<String> hosts() {
        Set<String> hosts =
                new LinkedHashSet<>(List.of("localhost", "127.0.0.1", host, externalHost));
        if (!bind.isAnyLocalAddress()) {
            hosts.add(bind.getHostAddress());
        }
        hosts.removeIf(name -> name.isEmpty() || name.contains("%"));
        return hosts;
    }

    String url(int port) {
        String name = host.contains(":") ? "[" + host + "]" : host;
        return (isSecure ? "https://" : "http://") + name + ":" + port;
    }

    /**
     * Returns the startup note that describes the console's network exposure and whether it uses
     * HTTPS.
     */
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
