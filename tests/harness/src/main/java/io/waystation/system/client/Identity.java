package io.waystation.system.client;

import java.nio.file.Path;

/**
 * What a client says of itself with each request.
 *
 * @param zone where it is; empty: it does not say
 * @param keys file like the {@code tools.yml} of the tools, by which it signs; empty: it does not
 */
public record Identity(String zone, String keys) {

    static final Identity NONE = in("");

    static Identity in(String zone) {
        return new Identity(zone, "");
    }

    /** One that signs its requests. */
    public static Identity by(Path keys) {
        return new Identity("", keys.toString());
    }
}
