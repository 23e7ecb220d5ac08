package io.waystation.drill.cluster;

import io.waystation.drill.api.ApiClient;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A node of a local cluster.
 *
 * @param home its folder
 * @param host its address
 * @param firstPort of its row of ports: name server, exchange of routes, node to node, console,
 *     API, two VIP ports, then one for each group
 * @param brokerPort of the first group
 * @param process what was started last; null before
 */
record ClusterNode(
        String name,
        Path home,
        String host,
        int firstPort,
        int brokerPort,
        @Nullable NodeProcess process) {

    /** The host of nodes that are on this machine like any other process. */
    static final String LOOPBACK = "127.0.0.1";

    /** Ports in front of those of the groups. */
    static final int PORTS_OF_NODE = 7;

    /** Long enough for a hand-over. */
    private static final Duration API_TIMEOUT = Duration.ofSeconds(10);

    /** Creates a node that has never been started. */
    ClusterNode(String name, Path home, String host, int firstPort) {
        this(name, home, host, firstPort, firstPort + PORTS_OF_NODE, null);
    }

    ClusterNode with(NodeProcess started) {
        return new ClusterNode(name, home, host, firstPort, brokerPort, started);
    }

    String site() {
        return name.substring(0, 1);
    }

    boolean isWitness() {
        return name.equals(SiteLayout.WITNESS_NODE);
    }

    ProcessState state() {
        return process == null ? ProcessState.ENDED : process.state();
    }

    boolean isRunning() {
        return state() != ProcessState.ENDED;
    }

    String nameServer() {
        return address(firstPort);
    }

    String routeExchange() {
        return address(firstPort + 1);
    }

    String transport() {
        return address(transportPort());
    }

    int transportPort() {
        return firstPort + 2;
    }

    int consolePort() {
        return firstPort + 3;
    }

    int apiPort() {
        return firstPort + 4;
    }

    /**
     * @param group index of the group among all of the cluster
     */
    String broker(int group) {
        return address(brokerPort() + group);
    }

    String console() {
        return address(consolePort());
    }

    /** Signs in to the node's HTTP API; the caller closes the session. */
    ApiClient api(ClusterPlan plan) {
        boolean isSecure = Boolean.parseBoolean(plan.sortedSettings().get("console.tls"));
        return ApiClient.local(
                (isSecure ? "https://" : "http://") + console(), home.resolve("data"), API_TIMEOUT);
    }

    private String address(int port) {
        return host + ":" + port;
    }

    /** Its own keys as a client user; absent before there are client users. */
    Path clientKeys() {
        return home.resolve("data").resolve("client-keys");
    }

    /** What the node prints. */
    Path output() {
        return home.resolve("log").resolve("output.log");
    }

    /** Creates the directories and the settings file. */
    void createHome(String settings) {
        try {
            Path etc = Files.createDirectories(home.resolve("etc"));
            Files.createDirectories(output().getParent());
            Files.writeString(etc.resolve("waystation.properties"), settings);
        } catch (IOException e) {
            throw new ClusterException("Cannot create the directories of " + name + ": " + e, e);
        }
    }
}
