package io.waystation.nameserver;

import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.config.SerializationConfig;
import com.hazelcast.config.SocketInterceptorConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.cluster.Joiner;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.server.Server;
import com.hazelcast.internal.server.ServerContext;
import com.hazelcast.internal.server.tcp.LocalAddressRegistry;
import com.hazelcast.internal.server.tcp.ServerSocketRegistry;
import com.hazelcast.nio.MemberSocketInterceptor;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Starts the Hazelcast member of a name server. Members are full (not lite) members and discover
 * each other only by TCP/IP. Java deserialization is restricted to an allowlist, and the thread
 * pools are small because the cluster carries only routes.
 */
final class HazelcastMember {
    static final String ROUTES = "routes";
    static final String NODE_ATTRIBUTE = "node";

    /**
     * How long a starting member searches for an existing cluster. Members that start together and
     * miss each other merge two seconds later.
     */
    private static final int JOIN_TIMEOUT_S = 2;

    /**
     * The heartbeat timeout, which detects hung or partitioned machines. A process exit is detected
     * earlier, when its socket closes.
     */
    private static final int HEARTBEAT_TIMEOUT_S = 5;

    private static final Map<String, String> PROPERTIES =
            Map.ofEntries(
                    Map.entry("hazelcast.phone.home.enabled", "false"),
                    Map.entry("hazelcast.shutdownhook.enabled", "false"),
                    Map.entry("hazelcast.logging.type", "slf4j"),
                    Map.entry("hazelcast.socket.bind.any", "false"),
                    // Do not bind outgoing connections. Hazelcast would bind them to the advertised
                    // address, which may not be a local address.
                    Map.entry("hazelcast.socket.client.bind", "false"),
                    Map.entry("hazelcast.heartbeat.interval.seconds", "1"),
                    Map.entry("hazelcast.max.no.heartbeat.seconds", "" + HEARTBEAT_TIMEOUT_S),
                    Map.entry("hazelcast.merge.first.run.delay.seconds", "2"),
                    Map.entry("hazelcast.merge.next.run.delay.seconds", "2"),
                    Map.entry("hazelcast.wait.seconds.before.join", "0"),
                    // A new member also looks up the names again, so give up on a join early.
                    Map.entry("hazelcast.max.join.seconds", "30"),
                    Map.entry("hazelcast.graceful.shutdown.max.wait", "3"),
                    Map.entry("hazelcast.partition.count", "31"),
                    Map.entry("hazelcast.operation.thread.count", "2"),
                    Map.entry("hazelcast.operation.generic.thread.count", "2"),
                    Map.entry("hazelcast.operation.response.thread.count", "1"),
                    // The health monitor's thread logs only below the configured level.
                    Map.entry("hazelcast.health.monitoring.level", "OFF"),
                    Map.entry("hazelcast.io.thread.count", "1"),
                    Map.entry("hazelcast.event.thread.count", "1"));

    private static final String[] EXCEPTION_CLASSES =
            Stream.of(
                            Throwable.class,
                            Exception.class,
                            RuntimeException.class,
                            IllegalArgumentException.class,
                            IllegalStateException.class,
                            NullPointerException.class,
                            SecurityException.class,
                            UnsupportedOperationException.class,
                            InterruptedException.class,
                            IOException.class,
                            EOFException.class,
                            CancellationException.class,
                            ExecutionException.class,
                            RejectedExecutionException.class,
                            TimeoutException.class,
                            StackTraceElement.class,
                            StackTraceElement[].class,
                            ArrayList.class)
                    .map(Class::getName)
                    .toArray(String[]::new);

    private HazelcastMember() {}

    /**
     * Starts a member, and blocks until it has joined a cluster or formed a new one.
     *
     * @param connections secures the member's connections; null if the cluster has no secret
     */
    static HazelcastInstance start(MemberOptions options, @Nullable MemberConnections connections) {
        Config config = new Config();
        config.setClusterName("waystation-" + options.cluster());
        PROPERTIES.forEach(config::setProperty);
        // Unlike Hazelcast's interface list, this property accepts host names and the wildcard
        // address.
        config.setProperty("hazelcast.local.localAddress", options.bindHost());
        config.getJetConfig().setEnabled(false);
        config.getMetricsConfig().setEnabled(false);
        config.getIntegrityCheckerConfig().setEnabled(false);
        // There are no replicated counters to send every second.
        config.getCRDTReplicationConfig().setReplicationPeriodMillis(Integer.MAX_VALUE);
        config.getMemberAttributeConfig().setAttribute(NODE_ATTRIBUTE, options.node().value());
        configureNetwork(config.getNetworkConfig(), options);
        if (connections != null) {
            config.getNetworkConfig()
                    .setSocketInterceptorConfig(
                            new SocketInterceptorConfig()
                                    .setEnabled(true)
                                    .setImplementation(connections));
        }
        restrictSerialization(config.getSerializationConfig());
        String name = options.node().value() + "-" + UUID.randomUUID();
        return HazelcastInstanceFactory.newHazelcastInstance(
                config, name, new Context(options, connections));
    }

    private static void configureNetwork(NetworkConfig network, MemberOptions options) {
        network.setPort(options.port()).setPortAutoIncrement(false);
        network.setPublicAddress(options.publicAddress());
        JoinConfig join = network.getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig()
                .setEnabled(true)
                .setMembers(options.members().get())
                .setConnectionTimeoutSeconds(JOIN_TIMEOUT_S);
    }

    /**
     * Restricts Java deserialization to Hazelcast's own classes and the classes that its exceptions
     * contain. Routes are sent as byte arrays, so they do not use Java deserialization. The
     * exceptions must be allowed, because a member that cannot deserialize a rejection keeps
     * waiting for a response.
     */
    static void restrictSerialization(SerializationConfig serialization) {
        JavaSerializationFilterConfig filter =
                new JavaSerializationFilterConfig().setDefaultsDisabled(true);
        filter.getWhitelist()
                .addPrefixes("com.hazelcast.")
                .addClasses(EXCEPTION_CLASSES)
                // Every exception holds a list of suppressed exceptions. When that list is empty,
                // it is serialized as CollSer and deserialized as EmptyList.
                .addClasses("java.util.CollSer", "java.util.Collections$EmptyList");
        serialization.setJavaSerializationFilterConfig(filter);
        serialization.setEnableCompression(false);
    }

    /**
     * A node context that installs the socket interceptor and the ciphers. Hazelcast's community
     * edition calls an interceptor, but its default node extension supplies none.
     */
    private static final class Context extends DefaultNodeContext {
        private final MemberOptions options;
        private final @Nullable MemberConnections connections;

        Context(MemberOptions options, @Nullable MemberConnections connections) {
            this.connections = connections;
            this.options = options;
        }

        /**
         * Creates a joiner that always reads the current member list. Hazelcast queries it at
         * startup and whenever it searches for a split cluster to merge with.
         */
        @Override
        public Joiner createJoiner(Node node) {
            return new TcpIpJoiner(node) {
                @Override
                protected Collection<String> getMembers() {
                    return options.members().get();
                }
            };
        }

        @Override
        public Server createServer(
                Node node, ServerSocketRegistry sockets, LocalAddressRegistry addresses) {
            return super.createServer(
                    node, sockets, new MemberNames(node, addresses, options.members()));
        }

        @Override
        public NodeExtension createNodeExtension(Node node) {
            return connections == null
                    ? new DefaultNodeExtension(node)
                    : new Extension(node, connections);
        }
    }

    private static final class Extension extends DefaultNodeExtension {
        private final MemberConnections connections;

        Extension(Node node, MemberConnections connections) {
            super(node);
            this.connections = connections;
        }

        @Override
        public MemberSocketInterceptor getSocketInterceptor(EndpointQualifier endpoint) {
            return connections;
        }

        @Override
        public Function<EndpointQualifier, ChannelInitializer> createChannelInitializerFn(
                ServerContext server) {
            return super.createChannelInitializerFn(server).andThen(connections::around);
        }
    }
}
