package io.waystation.broker.remoting.session;

import io.waystation.wire.net.RemotingChannel;

import java.util.function.Supplier;

/**
 * A client that is in a group.
 *
 * @param language see {@link io.waystation.wire.Language}
 * @param seenNs monotonic time of its last heartbeat
 * @param place tells the zone in which it is: another one when an operator says so
 */
public record Member(
        String clientId,
        RemotingChannel channel,
        int language,
        int version,
        boolean isOwnClient,
        long seenNs,
        Supplier<String> place) {

    String zone() {
        return place.get();
    }
}
