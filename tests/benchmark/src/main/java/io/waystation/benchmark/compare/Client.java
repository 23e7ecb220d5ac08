package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Driver;
import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Target;
import io.waystation.benchmark.servers.Layout;
import io.waystation.benchmark.servers.Layout.Product;
import io.waystation.store.lmdb.env.Directories;
import io.waystation.system.server.Locations;
import io.waystation.system.server.PeerProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The client libraries, and the modes that each can run. */
enum Client {
    ROCKETMQ("RocketMqDriver"),
    WAYSTATION("WaystationDriver"),
    OPENMESSAGING("OpenMessagingDriver"),
    GRPC("GrpcDriver"),
    JMS("JmsDriver"),
    OPENWIRE("OpenWireDriver"),
    AMQP("AmqpDriver"),
    STOMP("StompDriver"),
    SOCKET("SocketDriver");

    private final String driver;

    Client(String driver) {
        this.driver = driver;
    }

    /** Returns the name of the plugin protocol that it needs, or an empty string. */
    String protocol() {
        return this == GRPC || this == OPENWIRE || this == AMQP || this == STOMP
                ? name().toLowerCase(Locale.ROOT)
                : "";
    }

    private boolean isJms() {
        return this == JMS || this == OPENWIRE || this == AMQP;
    }

    boolean hasBodySizes() {
        return isJms() || this == STOMP || this == SOCKET;
    }

    boolean supports(Mode mode) {
        if (this == SOCKET || this == STOMP) {
            return mode == Mode.SYNC_1
                    || (this == STOMP
                            && Set.of(Mode.SYNC_16, Mode.SYNC_64, Mode.CLIENT_ACK).contains(mode));
        }
        boolean isJms = isJms();
        return switch (mode) {
            case SYNC_1, SYNC_16, SYNC_64, IDLE -> true;
            case PIPELINED, PIPELINED_4096 -> this != OPENWIRE;
            case BATCH_10, BATCH_32, BATCH_100 -> this == ROCKETMQ || isJms;
            case CONSUME, LATENCY -> this != GRPC && !isJms;
            case POP -> this != OPENMESSAGING && !isJms;
            case RECEIVE_1,
                    RECEIVE_10,
                    RECEIVE_100,
                    DUPS_OK,
                    DUPS_OK_SINGLY,
                    AUTO_1,
                    AUTO_8,
                    AUTO_RECEIVE,
                    CLIENT_ACK,
                    SELECTORS,
                    FORWARDERS,
                    TOPIC_20,
                    NON_PERSISTENT,
                    CONNECT_EACH,
                    REQUEST_REPLY,
                    LISTENERS ->
                    isJms;
            case SUBSCRIBERS, REPLY -> this == JMS;
        };
    }

    boolean supports(Layout layout) {
        Product product = layout.product();
        boolean hasTopics = product == Product.WAYSTATION || product == Product.ROCKETMQ;
        boolean hasQueues = product == Product.WAYSTATION || product == Product.ARTEMIS;
        return switch (this) {
            case ROCKETMQ, WAYSTATION -> hasTopics;
            case OPENMESSAGING, GRPC -> hasTopics && !layout.isSecured();
            case JMS -> hasQueues;
            case OPENWIRE -> (hasQueues || product == Product.ACTIVEMQ) && !layout.isSecured();
            case AMQP -> (hasQueues || product == Product.RABBITMQ) && !layout.isSecured();
            case STOMP -> hasQueues && !layout.isSecured();
            case SOCKET -> product == Product.BASELINE;
        };
    }

    Driver connect(Layout layout, Target target) throws IOException, ReflectiveOperationException {
        return DriverLoader.preferring(jars(layout))
                .loadClass("io.waystation.benchmark.driver." + driver)
                .asSubclass(Driver.class)
                .getConstructor(Target.class)
                .newInstance(target);
    }

    private List<Path> jars(Layout layout) throws IOException {
        return switch (this) {
            case ROCKETMQ -> Locations.rocketMqJars("5.5.0");
            case WAYSTATION ->
                    inOtherTree(layout, "lib", "(waystation-client|waystation-wire|netty)");
            case JMS ->
                    layout.product() == Product.ARTEMIS
                            ? DriverLoader.split(PeerProcess.classPath())
                            : inOtherTree(layout, "clients", "waystation-jms-javax");
            case OPENWIRE, AMQP ->
                    DriverLoader.split(PeerProcess.classPath("activemq-5.19", "qpid-1"));
            case OPENMESSAGING, GRPC, STOMP, SOCKET -> List.of();
        };
    }

    private static List<Path> inOtherTree(Layout layout, String directory, String prefix)
            throws IOException {
        List<Path> jars =
                layout.otherTree().stream()
                        .flatMap(tree -> Directories.list(tree.resolve(directory)).stream())
                        .filter(file -> file.getFileName().toString().matches(prefix + ".*\\.jar"))
                        .toList();
        if (jars.isEmpty() && layout.otherTree().isPresent()) {
            throw new IOException("--tree has no " + directory + "/" + prefix + "*.jar");
        }
        return jars;
    }
}
