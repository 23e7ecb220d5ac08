package io.waystation.drill.cluster;

import io.waystation.drill.cluster.TcpRelay.Direction;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives each node its own network namespace, as if it were a separate machine, and uses this
 * process's namespace as the router between them. A partition drops packets at the router without
 * notifying either end.
 *
 * <p>Requires Linux with {@code ip}, {@code unshare} and {@code nsenter}. Because this class
 * reconfigures the network, the process must be root in an otherwise empty namespace: {@code
 * unshare --map-root-user --net}. Thread-safe.
 */
public final class Namespaces implements NetworkLinks {

    private static final Path FORWARDING = Path.of("/proc/sys/net/ipv4/ip_forward");
    private static final String READY = "ready";

    private final Map<String, Machine> machines = new LinkedHashMap<>();
    private final List<String> drops = new ArrayList<>();

    /**
     * The network namespace of one node.
     *
     * @param number identifies the node's subnet, starting at 1
     * @param holder the process that keeps the namespace alive; it exits with this process
     */
    private record Machine(int number, Process holder) {

        String address() {
            return "10.77." + number + ".2";
        }

        String router() {
            return "10.77." + number + ".1";
        }

        List<String> commandPrefix() {
            return List.of("nsenter", "--target", Long.toString(holder.pid()), "--net");
        }
    }

    /**
     * Creates and connects a namespace for each node.
     *
     * @throws ClusterException if this process has no network namespace of its own, or may not
     *     create namespaces
     */
    public Namespaces(Collection<String> nodes) {
        requireOwnNamespace();
        try {
            ip("link set lo up");
            Files.writeString(FORWARDING, "1");
            for (String node : nodes) {
                Machine machine = new Machine(machines.size() + 1, startHolder());
                machines.put(node, machine);
                connect(machine);
            }
        } catch (IOException e) {
            close();
            throw new ClusterException("Cannot create network namespaces: " + e.getMessage(), e);
        }
    }

    private static void requireOwnNamespace() {
        try {
            if (!NetworkInterface.networkInterfaces().allMatch(Namespaces::isLoopback)) {
                throw new ClusterException(
                        "The drill changes the network and requires its own namespace: unshare"
                                + " --map-root-user --net waystation drill ...");
            }
        } catch (SocketException noInterfaces) {
            // The JDK found no network interface. This is expected in a new namespace, whose only
            // interface is down.
        }
    }

    private static boolean isLoopback(NetworkInterface each) {
        try {
            return each.isLoopback();
        } catch (SocketException e) {
            return false;
        }
    }

    private static Process startHolder() throws IOException {
        // The child process reads its standard input until EOF, so it exits with this process even
        // if this process is killed.
        Process holder =
                new ProcessBuilder("unshare", "--net", "sh", "-c", "echo " + READY + "; exec cat")
                        .redirectErrorStream(true)
                        .start();
        BufferedReader output = holder.inputReader();
        String line = output.readLine();
        if (!READY.equals(line)) {
            throw new IOException(line);
        }
        return holder;
    }

    private static void connect(Machine machine) throws IOException {
        String device = "cable" + machine.number();
        ip("link add " + device + " type veth peer name eth0 netns " + machine.holder().pid());
        ip("address add " + machine.router() + "/24 dev " + device);
        ip("link set " + device + " up");
        for (String arguments :
                List.of(
                        "link set lo up",
                        "address add " + machine.address() + "/24 dev eth0",
                        "link set eth0 up",
                        "route add default via " + machine.router())) {
            ip(machine.commandPrefix(), arguments);
        }
    }

    /** Returns the IP address of a node in its namespace. */
    public String host(String node) {
        return machine(node).address();
    }

    /** Returns an IP address of this process's namespace that all nodes can reach. */
    public String routerHost() {
        return machines.values().iterator().next().router();
    }

    /** Returns the command prefix that runs a command in a node's namespace. */
    public List<String> commandPrefix(String node) {
        return machine(node).commandPrefix();
    }

    private Machine machine(String node) {
        Machine machine = machines.get(node);
        if (machine == null) {
            throw new ClusterException("Node " + node + " has no network");
        }
        return machine;
    }

    @Override
    public synchronized void partition(
            String node, Collection<String> others, Set<Direction> directions) {
        for (String other : others) {
            for (Direction direction : directions) {
                boolean isOutgoing = direction == Direction.FORWARD;
                drop(host(isOutgoing ? node : other), host(isOutgoing ? other : node));
            }
        }
    }

    private void drop(String from, String to) {
        String rule = "from " + from + " to " + to + " blackhole";
        rule("add", rule);
        drops.add(rule);
    }

    @Override
    public synchronized void heal() {
        drops.forEach(rule -> rule("delete", rule));
        drops.clear();
    }

    private static void rule(String change, String rule) {
        try {
            ip("rule " + change + " " + rule);
        } catch (IOException e) {
            throw new ClusterException("The network cannot be changed: " + e.getMessage(), e);
        }
    }

    private static void ip(String arguments) throws IOException {
        ip(List.of(), arguments);
    }

    private static void ip(List<String> commandPrefix, String arguments) throws IOException {
        List<String> command = new ArrayList<>(commandPrefix);
        command.add("ip");
        command.addAll(List.of(arguments.split(" ", -1)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException("ip " + arguments + ": " + output.strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    @Override
    public void close() {
        machines.values().forEach(machine -> machine.holder().destroyForcibly());
    }
}
