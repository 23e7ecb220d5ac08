package io.waystation.broker.remoting.session;

import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/**
 * A client in a producer or consumer group.
 *
 * @param language the client's implementation language; see {@link io.waystation.wire.Language}
 * @param seenNs the monotonic time of its last heartbeat
 * @param zoneSupplier supplies the client's current zone, which changes if an operator remaps its
 *     network
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public record Member(
        String clientId,
        RemotingChannel channel,
        int language,
        int version,
        boolean isOwnClient,
        long seenNs,
        Supplier<String> zoneSupplier) {

    /**
     * Returns the client's earlier registration if that has another open connection, or else this.
     */
    Member unlessConnected(@Nullable Member known) {
        return known != null && known.channel != channel && known.channel.isOpen() ? known : this;
    }

    String zone() {
        return zoneSupplier.get();
    }
}
