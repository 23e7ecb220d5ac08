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
 * A network namespace for each node, as if it were a machine, with this process's own as the router
 * between them. What is cut is dropped there, and no end is told. Linux; needs {@code ip}, {@code
 * unshare} and {@code nsenter}, and to be root in a namespace that holds nothing else, for it is
 * changed: {@code unshare --map-root-user --net}. Thread-safe.
 */
public final class Namespaces implements Cables {

    private static final Path FORWARDING = Path.of("/proc/sys/net/ipv4/ip_forward");
    private static final String READY = "ready";

    private final Map<String, Machine> machines = new LinkedHashMap<>();
    private final List<String> drops = new ArrayList<>();

    /**
     * @param number from 1, names its network
     * @param holder keeps its namespace; ends with this process
     */
    private record Machine(int number, Process holder) {

        String address() {
            return "10.77." + number + ".2";
        }

        String router() {
            return "10.77." + number + ".1";
        }

        List<String> entrance() {
            return List.of("nsenter", "--target", Long.toString(holder.pid()), "--net");
        }
    }

    /**
     * @throws ClusterException when this process is not alone in its namespace, or may not make any
     */
    public Namespaces(Collection<String> nodes) {
        requireOwn();
        try {
            ip("link set lo up");
            Files.writeString(FORWARDING, "1");
            for (String node : nodes) {
                Machine machine = new Machine(machines.size() + 1, hold());
                machines.put(node, machine);
                connect(machine);
            }
        } catch (IOException e) {
            close();
            throw new ClusterException("Cannot create network namespaces: " + e.getMessage(), e);
        }
    }

    private static void requireOwn() {
        try {
            if (!NetworkInterface.networkInterfaces().allMatch(Namespaces::isLoopback)) {
                throw new ClusterException(
                        "The drill changes the network and requires its own namespace: unshare"
                                + " --map-root-user --net waystation drill ...");
            }
        } catch (SocketException noneAtAll) {
            // A new namespace: its only interface is down.
        }
    }

    private static boolean isLoopback(NetworkInterface each) {
        try {
            return each.isLoopback();
        } catch (SocketException e) {
            return false;
        }
    }

    private static Process hold() throws IOException {
        // The shell waits for the end of its input: it ends when this process does, however.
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
        String cable = "cable" + machine.number();
        ip("link add " + cable + " type veth peer name eth0 netns " + machine.holder().pid());
        ip("address add " + machine.router() + "/24 dev " + cable);
        ip("link set " + cable + " up");
        for (String there :
                List.of(
                        "link set lo up",
                        "address add " + machine.address() + "/24 dev eth0",
                        "link set eth0 up",
                        "route add default via " + machine.router())) {
            ip(machine.entrance(), there);
        }
    }

    /** The address of a node's machine. */
    public String host(String node) {
        return machine(node).address();
    }

    /** What a command begins with so that it runs on a node's machine. */
    public List<String> entrance(String node) {
        return machine(node).entrance();
    }

    private Machine machine(String node) {
        Machine machine = machines.get(node);
        if (machine == null) {
            throw new ClusterException("Node " + node + " has no network");
        }
        return machine;
    }

    @Override
    public synchronized void cut(String node, Collection<String> others, Set<Direction> ways) {
        for (String other : others) {
            for (Direction way : ways) {
                boolean isSent = way == Direction.FORWARD;
                drop(host(isSent ? node : other), host(isSent ? other : node));
            }
        }
    }

    private void drop(String from, String to) {
        String rule = "from " + from + " to " + to + " blackhole";
        rule("add", rule);
        drops.add(rule);
    }

    @Override
    public synchronized void mend() {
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

    private static void ip(List<String> entrance, String arguments) throws IOException {
        List<String> command = new ArrayList<>(entrance);
        command.add("ip");
        command.addAll(List.of(arguments.split(" ", -1)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        try {
            if (process.waitFor() != 0) {
                throw new IOException("ip " + arguments + ": " + said.strip());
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
