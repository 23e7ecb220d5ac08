package io.waystation.internal.route;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

/**
 * The address at which clients reach one replica of a broker group.
 *
 * @param cluster the cluster name that clients see
 * @param brokerId 0 for the master, positive for slaves
 * @param address {@code host:port} of the broker's RocketMQ port
 * @param term the election term in which the replica has its role as master or slave
 */
public record BrokerRoute(
        String cluster,
        GroupName group,
        NodeId node,
        String zone,
        long brokerId,
        String address,
        Term term) {}
