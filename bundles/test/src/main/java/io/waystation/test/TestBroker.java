package io.waystation.test;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * One node, or a cluster of three with synchronous replication, on free ports of 127.0.0.1. The
 * nodes are processes of a Waystation installation, and end with this JVM, however that ends.
 * Thread-safe. Methods block, and throw {@link IllegalStateException} with the cause if they fail.
 */
public final class TestBroker implements AutoCloseable {
    private static final Map<Integer, TestBroker> SHARED = new HashMap<>();

    private final Supervisor supervisor;
    private final Map<String, String> addresses = new HashMap<>();
    private final Set<String> topics = new HashSet<>();

    private TestBroker(int nodes) {
        if (nodes != 1 && nodes != 3) {
            throw new IllegalArgumentException("A test broker has 1 or 3 nodes, not " + nodes);
        }
        supervisor = new Supervisor(Installation.findProgram(), nodes);
        for (String field : supervisor.awaitReady().split(" ", -1)) {
            int separator = field.indexOf('=');
            addresses.put(field.substring(0, separator), field.substring(separator + 1));
        }
    }

    /** Starts a broker for the caller alone, who should close it. */
    public static TestBroker start(int nodes) {
        return new TestBroker(nodes);
    }

    /** Returns the broker that the tests of this JVM share, and starts it on first use. */
    public static TestBroker shared(int nodes) {
        synchronized (SHARED) {
            TestBroker broker = SHARED.get(nodes);
            if (broker == null || !broker.supervisor.isAlive()) {
                broker = start(nodes);
                SHARED.put(nodes, broker);
            }
            return broker;
        }
    }

    /** Returns the addresses for RocketMQ's and Waystation's clients, separated by semicolons. */
    public String nameServers() {
        return address("nameserver");
    }

    /** Returns the URL for a JMS connection factory. */
    public String jmsUrl() {
        return "waystation://" + nameServers().replace(';', ',');
    }

    /** Returns the endpoints for RocketMQ's gRPC clients, separated by semicolons. */
    public String grpcEndpoints() {
        return address("grpc");
    }

    /** Returns the first node's URL for sending and receiving over HTTP. */
    public String httpUrl() {
        return address("http");
    }

    private String address(String name) {
        return Objects.requireNonNull(addresses.get(name));
    }

    /** Creates a topic with four queues, unless it exists, and waits until it has a route. */
    public synchronized void createTopic(String name) {
        if (!name.matches("\\S+")) {
            throw new IllegalArgumentException("Not a topic name: '" + name + "'");
        }
        if (!topics.contains(name)) {
            String unused = supervisor.request("create-topic " + name);
            topics.add(name);
        }
    }

    /**
     * Restarts killed nodes, and deletes the messages of all topics and JMS destinations, also the
     * scheduled ones. Topics, groups and subscriptions stay, so running consumers continue.
     * Messages that a consumer has already fetched, and those of open transactions, are not
     * affected.
     */
    public void reset() {
        String unused = supervisor.request("reset");
    }

    /**
     * Kills the master's process, and returns its node's name at once. The other two nodes elect a
     * new master. Call {@link #restartKilledNodes} before you kill another.
     */
    public String killMaster() {
        return supervisor.request("kill-master");
    }

    /** Starts the killed nodes, and waits until all replicas are in sync. */
    public void restartKilledNodes() {
        String unused = supervisor.request("restart");
    }

    /** Kills the nodes and deletes their data. */
    @Override
    public void close() {
        supervisor.close();
    }
}
