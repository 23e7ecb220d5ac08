package io.waystation.wire.net;

import java.net.InetSocketAddress;

/** Parses and formats {@code host:port} addresses. An IPv6 host may be in brackets. Stateless. */
public final class Addresses {

    private static final int PORT_MAX = 65_535;

    private Addresses() {}

    /**
     * Parses an unresolved address, whose host is resolved when a connection is opened.
     *
     * @throws IllegalArgumentException if the text is not {@code host:port}
     */
    public static InetSocketAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        int port = colon <= 0 ? -1 : port(text.substring(colon + 1));
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException("not host:port: '" + text + "'");
        }
        String host = text.substring(0, colon);
        boolean bracketed = host.startsWith("[") && host.endsWith("]");
        return InetSocketAddress.createUnresolved(
                bracketed ? host.substring(1, host.length() - 1) : host, port);
    }

    /** Returns {@code host:port}, with an IPv6 host in brackets. */
    public static String format(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    private static int port(String digits) {
        try {
            return Integer.parseInt(digits);
        } catch (NumberFormatException e) {
            return -1;
        }
    }
}
