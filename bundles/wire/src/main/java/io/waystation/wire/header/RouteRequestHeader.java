package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of GET_ROUTEINFO_BY_TOPIC. It optionally includes the client's zone. */
public final class RouteRequestHeader {

    /** The field in which a client declares its zone. It can appear on any request. */
    public static final String ZONE_NAME = "__ZONE_NAME";

    /**
     * A Waystation field that, if {@code true}, subscribes this connection to route change
     * notifications. RocketMQ's name servers ignore it.
     */
    public static final String WATCH = "watch";

    /** A Waystation field whose presence omits the brokers of a cluster that is being migrated. */
    public static final String OWN_BROKERS = "ownBrokers";

    /**
     * A Waystation field, also of GET_BROKER_CLUSTER_INFO. With it, a master is listed under its
     * own address, and that of its load balancer is given separately.
     */
    public static final String NODE_ADDRESSES = "nodeAddresses";

    /**
     * The request code of a route change notification, which has a {@code topic} field. RocketMQ
     * does not use this code.
     */
    public static final int CHANGED = 9001;

    private final String topic;
    private final boolean acceptStandardJsonOnly;
    private final @Nullable String zoneName;
    private final boolean zoneMode;

    private RouteRequestHeader(RemotingCommand in) {
        topic = in.requiredText("topic");
        acceptStandardJsonOnly = in.optionalBoolean("acceptStandardJsonOnly", false);
        zoneName = in.optionalText(ZONE_NAME);
        zoneMode = in.optionalBoolean("__ZONE_MODE", false);
    }

    public static RouteRequestHeader decode(RemotingCommand request) {
        return new RouteRequestHeader(request);
    }

    public String topic() {
        return topic;
    }

    public boolean acceptStandardJsonOnly() {
        return acceptStandardJsonOnly;
    }

    /** Returns the client's zone, or null if it declares none. */
    public @Nullable String zoneName() {
        return zoneName;
    }

    /** Returns whether the client requests only the brokers in its zone. */
    public boolean zoneMode() {
        return zoneMode;
    }
}
