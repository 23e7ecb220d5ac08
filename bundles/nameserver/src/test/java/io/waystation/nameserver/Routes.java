package io.waystation.nameserver;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;

/** Route fixtures for the name server tests. */
final class Routes {
    static final GroupName A = new GroupName("broker-a");
    static final GroupName B = new GroupName("broker-b");
    static final NodeId NODE_1 = new NodeId("node-1");
    static final NodeId NODE_2 = new NodeId("node-2");

    private Routes() {}

    static Term term(int number) {
        return Term.of(0, 0, number);
    }

    static BrokerRoute replica(GroupName group, NodeId node, long brokerId, int term) {
        int port = node.equals(NODE_1) ? 10911 : 10921;
        return new BrokerRoute("C1", group, node, "z1", brokerId, "127.0.0.1:" + port, term(term));
    }

    static TopicRoute topic(String name, int queues) {
        return new TopicRoute(name, queues, queues, 6, 0);
    }
}
