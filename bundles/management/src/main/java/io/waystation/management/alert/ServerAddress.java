package io.waystation.management.alert;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/** Parses the URL of an external server that an operator has entered. Stateless. */
final class ServerAddress {

    private ServerAddress() {}

    /**
     * Parses and validates a URL.
     *
     * @param schemes the permitted schemes
     * @throws ManagementException INVALID if the text is not a URL with a host and a permitted
     *     scheme
     */
    static URI of(String text, List<String> schemes) {
        try {
            URI uri = new URI(text);
            if (schemes.contains(uri.getScheme()) && uri.getHost() != null) {
                return uri;
            }
            throw new URISyntaxException(text, "no host, or another scheme");
        } catch (URISyntaxException e) {
            throw new ManagementException(
                    Reason.INVALID, "Enter a URL such as " + schemes.getFirst() + "://host", e);
        }
    }

    /**
     * Returns the host of a URL, for display, because the rest of the URL may be secret. Does not
     * throw if the text is malformed.
     */
    static String host(String text) {
        try {
            return String.valueOf(new URI(text).getHost());
        } catch (URISyntaxException e) {
            return "?";
        }
    }
}
