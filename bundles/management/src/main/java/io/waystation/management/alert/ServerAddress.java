package io.waystation.management.alert;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/** Of somebody else's server, as an operator writes it. Stateless. */
final class ServerAddress {

    private ServerAddress() {}

    /**
     * @param schemes that it may have
     * @throws ManagementException INVALID when it is no such address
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

    /** Without what may be secret in it; also of what is no address. */
    static String host(String text) {
        try {
            return String.valueOf(new URI(text).getHost());
        } catch (URISyntaxException e) {
            return "?";
        }
    }
}
