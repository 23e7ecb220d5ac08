package io.waystation.system.server;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Identity;
import io.waystation.system.client.RocketClient;

import org.awaitility.Awaitility;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A running RocketMQ cluster to migrate from, with access control: ACL 1 in version 4.9, and ACL 2
 * in 5.5. The user {@code shop-user} may use everything but the topic {@code payroll}.
 */
public final class MigrationSource implements AutoCloseable {
    public static final String ADMIN = "rocket-admin";
    public static final String ADMIN_SECRET = "secret-of-admin";
    private static final String USER = "shop-user";
    private static final String USER_SECRET = "secret-of-shop";
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** The brokers of the cluster. */
    public enum Shape {
        ONE_MASTER,
        TWO_MASTERS,
        /** Only for 5.5, because a slave of 4.9 does not sign its requests. */
        MASTER_AND_SLAVE
    }

    private final ClientVersion version;
    private final Shape shape;

    /** The first one also runs the name server. The last one starts as a master. */
    private final List<RocketMqServer> servers = new ArrayList<>();

    /** Prepares the servers that belong to a client version. */
    public MigrationSource(ClientVersion version, Shape shape) {
        this.version = version;
        this.shape = shape;
        Prerequisites.require(
                !isVersion4() || System.getenv("JAVA8_HOME") != null,
                "Set JAVA8_HOME to a Java 8 runtime");
        addServer(
                shape == Shape.MASTER_AND_SLAVE
                        ? List.of("brokerId=1", "brokerRole=SLAVE")
                        : List.of());
        if (shape != Shape.ONE_MASTER) {
            addServer(
                    List.of(
                            "namesrvAddr=" + server().nameServer(),
                            "brokerName="
                                    + (shape == Shape.TWO_MASTERS ? "broker-b" : "broker-a")));
        }
    }

    private void addServer(List<String> role) {
        List<String> settings =
                new ArrayList<>(
                        List.of(
                                "transactionCheckInterval=3000",
                                "transactionTimeOut=1000",
                                "transactionCheckMax=1000",
                                "registerNameServerPeriod=10000",
                                "messageDelayLevel=1s 1s 1s 20s"));
        settings.addAll(isVersion4() ? List.of("aclEnable=true") : policySettings());
        settings.addAll(role);
        RocketMqServer server =
                new RocketMqServer(
                        ServerKind.ROCKETMQ.newDirectory(),
                        ServerSettings.defaults()
                                .with(settings)
                                .withJvmFlags("-XX:TieredStopAtLevel=1"),
                        isVersion4());
        servers.add(server);
        server.write("admin.yml", List.of("accessKey: " + ADMIN, "secretKey: " + ADMIN_SECRET));
        server.write("user.yml", List.of("accessKey: " + USER, "secretKey: " + USER_SECRET));
        if (isVersion4()) {
            server.write(
                    "conf/logback_broker.xml",
                    List.of("<configuration><root level='OFF'/></configuration>"));
            server.write(
                    "conf/logback_namesrv.xml",
                    List.of("<configuration><root level='OFF'/></configuration>"));
            server.write(
                    "conf/plain_acl.yml",
                    List.of(
                            "accounts:",
                            "- {accessKey: %s, secretKey: %s, admin: true}"
                                    .formatted(ADMIN, ADMIN_SECRET),
                            "- {accessKey: %s, secretKey: %s, defaultTopicPerm: PUB|SUB,"
                                    .formatted(USER, USER_SECRET),
                            "   defaultGroupPerm: SUB, topicPerms: [payroll=DENY]}"));
        }
    }

    /** Returns the broker settings that enable ACL 2, with {@link #ADMIN} as its administrator. */
    public static List<String> policySettings() {
        String auth = "org.apache.rocketmq.auth.";
        return List.of(
                "authenticationEnabled=true",
                "authorizationEnabled=true",
                "authenticationMetadataProvider="
                        + auth
                        + "authentication.provider.LocalAuthenticationMetadataProvider",
                "authorizationMetadataProvider="
                        + auth
                        + "authorization.provider.LocalAuthorizationMetadataProvider",
                "innerClientAuthenticationCredentials={\"accessKey\":\"%s\",\"secretKey\":\"%s\"}"
                        .formatted(ADMIN, ADMIN_SECRET));
    }

    /** Starts the servers, and creates topics of four queues in all. */
    public void start(String... topics) {
        servers.forEach(RocketMqServer::start);
        try (RocketClient client =
                version.connect(server().nameServer(), Identity.withCredentials(adminKeys()))) {
            if (!isVersion4()) {
                servers.forEach(each -> createUser(client, each.brokerAddress()));
            }
            var admin = client.admin();
            List<RocketMqServer> masters =
                    shape == Shape.TWO_MASTERS ? servers : List.of(servers.getLast());
            for (String topic : topics) {
                masters.forEach(
                        each -> admin.putTopic(each.brokerAddress(), topic, 4 / masters.size(), 6));
            }
            Awaitility.await()
                    .atMost(LIMIT)
                    .until(() -> admin.topics().containsAll(List.of(topics)));
        }
    }

    private static void createUser(RocketClient client, String broker) {
        for (String command :
                List.of(
                        "createUser -u %s -p " + USER_SECRET,
                        "createAcl -s User:%s -r Topic:*,Group:* -a Pub,Sub,Get -d Allow",
                        "updateAcl -s User:%s -r Topic:payroll -a Pub,Sub -d Deny")) {
            client.mqadmin((command.formatted(USER) + " -b " + broker).split(" ", -1));
        }
    }

    /** Kills a master of a cluster with two brokers. The name server keeps running. */
    public void killMaster() {
        if (shape == Shape.MASTER_AND_SLAVE) {
            Awaitility.await("the slave's periodic copy of the topics")
                    .atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> topics(server()).containsAll(topics(servers.getLast())));
        }
        servers.getLast().kill();
    }

    private static List<String> topics(MessageServer broker) throws IOException {
        return new ObjectMapper()
                .readTree(broker.directory().resolve("store/config/topics.json").toFile())
                .findValuesAsText("topicName");
    }

    /** Promotes the killed master's slave, which has another address. Without one, restarts it. */
    public void replaceMaster() {
        if (shape == Shape.MASTER_AND_SLAVE) {
            servers.getFirst().promote();
        } else {
            servers.getLast().start();
        }
    }

    private boolean isVersion4() {
        return version == ClientVersion.V4_9_8;
    }

    /** Returns the name server, with the broker that runs beside it. */
    public MessageServer server() {
        return servers.getFirst();
    }

    public Path adminKeys() {
        return server().directory().resolve("admin.yml");
    }

    public Identity user() {
        return Identity.withCredentials(server().directory().resolve("user.yml"));
    }

    @Override
    public void close() {
        servers.forEach(RocketMqServer::close);
    }
}
