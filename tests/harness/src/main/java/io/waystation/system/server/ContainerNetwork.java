package io.waystation.system.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A container engine's network, made of namespaces. As on a desktop, this JVM reaches the
 * containers only through published ports, which they cannot reach. Not thread-safe.
 */
public final class ContainerNetwork implements AutoCloseable {
    private final List<String> names;
    private final Path hostsFile;
    private final SwitchedNetwork network;
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private final Set<String> registered = new TreeSet<>();
    private final List<Tunnel> published = new ArrayList<>();
    private int lastAddress;

    /**
     * Creates containers whose names do not resolve until they are {@linkplain #register
     * registered}.
     */
    public ContainerNetwork(Path directory, List<String> names) throws Exception {
        Prerequisites.require(
                CommandLine.supportsNetworkNamespace(), "network namespaces are not available");
        this.names = names;
        hostsFile = directory.resolve("hosts");
        network = new SwitchedNetwork(names.size());
        for (String name : names) {
            addresses.put(name, SwitchedNetwork.address(++lastAddress));
        }
        updateRecords();
    }

    /**
     * Returns the DNS records, for {@code -Djdk.net.hosts.file} or a mount on {@code /etc/hosts}.
     */
    public Path hostsFile() {
        return hostsFile;
    }

    public void register(String name) throws IOException {
        registered.add(name);
        updateRecords();
    }

    /** Gives a container a new IP address, as its replacement gets one, and returns it. */
    public String renumber(String name) throws Exception {
        String next = SwitchedNetwork.address(++lastAddress);
        run(name, "ip -4 address flush dev eth0; ip address add " + next + "/24 dev eth0");
        addresses.put(name, next);
        updateRecords();
        return next;
    }

    /** Gives each container the next one's address. DNS follows at {@link #updateRecords}. */
    public void exchangeAddresses() throws Exception {
        List<String> before = names.stream().map(addresses::get).toList();
        for (int i = 0; i < names.size(); i++) {
            String next = before.get((i + 1) % names.size());
            run(
                    names.get(i),
                    "ip -4 address flush dev eth0; ip address add " + next + "/24 dev eth0");
            addresses.put(names.get(i), next);
        }
    }

    /** Publishes a container's port on 127.0.0.1, as {@code docker -p} does. */
    public void publish(String name, int outsidePort, int insidePort) throws IOException {
        publish(
                name,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), outsidePort),
                insidePort);
    }

    public void publish(String name, InetSocketAddress outside, int insidePort) throws IOException {
        published.add(
                new Tunnel(
                        outside,
                        network.on(0),
                        () -> addresses.getOrDefault(name, name),
                        insidePort));
    }

    /** Returns the command prefix that enters a container's network. */
    public List<String> commandPrefix(String name) {
        return network.on(host(name));
    }

    /** Starts a process in a container. It is killed when the network closes. */
    public Process start(String name, Path output, String... command) throws IOException {
        return network.start(host(name), output, command);
    }

    /** Runs a shell script in a container and returns its output. The script must succeed. */
    public String run(String name, String script) throws Exception {
        return network.run(host(name), script);
    }

    private int host(String name) {
        return names.indexOf(name) + 1;
    }

    /** Makes DNS show the current addresses. */
    public void updateRecords() throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add(
                "127.0.0.1 localhost "
                        + Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).getFirst());
        registered.forEach(name -> lines.add(addresses.get(name) + " " + name));
        // The file only grows. Overwriting it keeps mounts intact, and readers never see it empty.
        Files.write(hostsFile, lines, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    @Override
    public void close() throws IOException {
        network.close();
        for (Tunnel tunnel : published) {
            tunnel.close();
        }
    }
}
