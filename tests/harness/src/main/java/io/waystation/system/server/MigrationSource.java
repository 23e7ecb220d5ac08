package io.waystation.system.server;

import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Identity;
import io.waystation.system.client.RocketClient;

import org.awaitility.Awaitility;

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

    private final ClientVersion version;
    private final RocketMqServer server;

    /** Prepares the server that belongs to a client version. */
    public MigrationSource(ClientVersion version) {
        this.version = version;
        Prerequisites.require(
                !isVersion4() || System.getenv("JAVA8_HOME") != null,
                "Set JAVA8_HOME to a Java 8 runtime");
        List<String> settings =
                new ArrayList<>(
                        List.of(
                                "transactionCheckInterval=3000",
                                "transactionTimeOut=1000",
                                "transactionCheckMax=1000",
                                "messageDelayLevel=1s 1s 1s 20s"));
        settings.addAll(isVersion4() ? List.of("aclEnable=true") : policySettings());
        server =
                new RocketMqServer(
                        ServerKind.ROCKETMQ.newDirectory(),
                        ServerSettings.defaults()
                                .with(settings)
                                .withJvmFlags("-XX:TieredStopAtLevel=1"),
                        isVersion4());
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

    /** Starts the server, and creates topics of four queues. */
    public void start(String... topics) {
        server.start();
        try (RocketClient client =
                version.connect(server.nameServer(), Identity.withCredentials(adminKeys()))) {
            String broker = server.brokerAddress();
            if (!isVersion4()) {
                client.mqadmin("createUser", "-b", broker, "-u", USER, "-p", USER_SECRET);
                client.mqadmin(
                        "createAcl",
                        "-b",
                        broker,
                        "-s",
                        "User:" + USER,
                        "-r",
                        "Topic:*,Group:*",
                        "-a",
                        "Pub,Sub",
                        "-d",
                        "Allow");
                client.mqadmin(
                        "updateAcl",
                        "-b",
                        broker,
                        "-s",
                        "User:" + USER,
                        "-r",
                        "Topic:payroll",
                        "-a",
                        "Pub,Sub",
                        "-d",
                        "Deny");
            }
            var admin = client.admin();
            for (String topic : topics) {
                admin.putTopic(broker, topic, 4, 6);
            }
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> admin.topics().containsAll(List.of(topics)));
        }
    }

    private boolean isVersion4() {
        return version == ClientVersion.V4_9_8;
    }

    public MessageServer server() {
        return server;
    }

    public Path adminKeys() {
        return server.directory().resolve("admin.yml");
    }

    public Identity user() {
        return Identity.withCredentials(server.directory().resolve("user.yml"));
    }

    @Override
    public void close() {
        server.close();
    }
}
