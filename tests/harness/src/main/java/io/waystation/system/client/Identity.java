package io.waystation.system.client;

import java.nio.file.Path;

/**
 * The zone and credentials that a client uses for its requests.
 *
 * @param zone the client's zone, or empty to declare none
 * @param keys the path of a credentials file in the format of RocketMQ's {@code tools.yml}, or
 *     empty for unsigned requests
 */
public record Identity(String zone, String keys) {

    static final Identity NONE = inZone("");

    static Identity inZone(String zone) {
        return new Identity(zone, "");
    }

    /** Returns an identity that signs requests with the credentials in the given file. */
    public static Identity withCredentials(Path keys) {
        return new Identity("", keys.toString());
    }
}
