package io.waystation.jmstests.differential;

import static io.waystation.system.server.NodeKind.WARM;

import io.waystation.apiclient.ApiClient;
import io.waystation.system.drill.QueuePlugins;
import io.waystation.system.drill.TestCluster;

import org.apache.activemq.broker.BrokerPlugin;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.region.policy.IndividualDeadLetterStrategy;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQQueue;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.security.AuthorizationEntry;
import org.apache.activemq.security.AuthorizationPlugin;
import org.apache.activemq.security.DefaultAuthorizationMap;
import org.apache.activemq.security.SimpleAuthenticationPlugin;

import java.security.Principal;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * ActiveMQ Classic and Waystation, with the same users and permissions. Thread-safe.
 *
 * <p>Both have their default settings, except for the queues of generated programs. Each of those
 * has its own dead-letter queue, and Classic keeps the order of its returned messages, which would
 * otherwise depend on what was prefetched.
 */
final class Brokers implements AutoCloseable {
    /** This user may do everything. */
    static final String ALICE = "alice";

    /** This user has {@link #BOBS_RIGHTS}. */
    static final String BOB = "bob";

    /** This user does not exist. */
    static final String STRANGER = "stranger";

    static final String PASSWORD = "a-password";

    private static final Map<String, String> BOBS_RIGHTS =
            Map.of(
                    "OPEN.>", "PUB|SUB",
                    "VirtualTopic.>", "PUB|SUB",
                    "Consumer.>", "PUB|SUB",
                    "ActiveMQ.Advisory.>", "PUB|SUB",
                    "READ.>", "SUB",
                    "WRITE.>", "PUB");

    /** Both libraries log each connection and each refusal. */
    private final List<Logger> silenced =
            List.of(Logger.getLogger("org.apache.activemq"), Logger.getLogger("org.apache.qpid"));

    private final BrokerService classic = new BrokerService();
    private final Map<Protocol, Integer> classicPorts = new EnumMap<>(Protocol.class);
    private final QueuePlugins waystation;

    /** Each user of Classic has a group of its own. */
    private record Group(String getName) implements Principal {}

    Brokers() throws Exception {
        silenced.forEach(logger -> logger.setLevel(Level.OFF));
        startClassic();
        waystation = new QueuePlugins(TestCluster.standalone(WARM, Map.of()));
        try (ApiClient api = waystation.cluster().administrator()) {
            createUser(api, ALICE, Map.of(">", "PUB|SUB"));
            createUser(api, BOB, BOBS_RIGHTS);
            api.put("/jms/policies/OPEN.%3E", Map.of("deadLetterQueue", "DLQ.{name}"));
            api.post("/access-control", Map.of("on", true));
        }
    }

    int classicPort(Protocol protocol) {
        return Objects.requireNonNull(classicPorts.get(protocol));
    }

    int waystationPort(Protocol protocol) {
        return waystation.port(protocol.id());
    }

    private static void createUser(ApiClient api, String name, Map<String, String> rights) {
        api.post(
                "/client-users",
                Map.of(
                        "accessKey",
                        name,
                        "secretKey",
                        PASSWORD,
                        "queues",
                        rights,
                        "jmsTopics",
                        rights));
    }

    private void startClassic() throws Exception {
        IndividualDeadLetterStrategy letters = new IndividualDeadLetterStrategy();
        letters.setQueuePrefix("DLQ.");

        PolicyEntry policy = new PolicyEntry();
        policy.setDeadLetterStrategy(letters);
        policy.setStrictOrderDispatch(true);
        PolicyMap policies = new PolicyMap();
        policies.put(new ActiveMQQueue("Consumer.>"), policy);
        policies.put(new ActiveMQQueue("OPEN.>"), policy);
        classic.setDestinationPolicy(policies);
        classic.setBrokerName("oracle");
        classic.setPersistent(false);
        classic.setUseJmx(false);
        classic.setUseShutdownHook(false);
        classic.setSchedulerSupport(true);
        classic.setDataDirectory("target/oracle");
        SimpleAuthenticationPlugin users = new SimpleAuthenticationPlugin();
        users.setUserPasswords(Map.of(ALICE, PASSWORD, BOB, PASSWORD));
        users.setUserGroups(Map.of(ALICE, Set.of(new Group(ALICE)), BOB, Set.of(new Group(BOB))));
        classic.setPlugins(new BrokerPlugin[] {users, new AuthorizationPlugin(classicRights())});
        for (Protocol protocol : Protocol.values()) {
            String scheme = protocol == Protocol.OPENWIRE ? "tcp" : protocol.id();
            classicPorts.put(
                    protocol,
                    classic.addConnector(scheme + "://127.0.0.1:0?transport.tcpNoDelay=true")
                            .getConnectUri()
                            .getPort());
        }
        classic.start();
    }

    /** Both users may create destinations, which needs no right in Waystation. */
    private static DefaultAuthorizationMap classicRights() {
        DefaultAuthorizationMap map = new DefaultAuthorizationMap();
        grant(map, ">", ALICE, "PUB|SUB");
        for (Map.Entry<String, String> right : BOBS_RIGHTS.entrySet()) {
            grant(map, right.getKey(), BOB, right.getValue());
        }
        return map;
    }

    private static void grant(
            DefaultAuthorizationMap map, String pattern, String user, String right) {
        for (ActiveMQDestination destination :
                List.of(new ActiveMQQueue(pattern), new ActiveMQTopic(pattern))) {
            AuthorizationEntry entry = new AuthorizationEntry();
            entry.setAdminACLs(Set.of(new Group(ALICE), new Group(BOB)));
            entry.setReadACLs(Set.of(new Group(right.contains("SUB") ? user : ALICE)));
            entry.setWriteACLs(Set.of(new Group(right.contains("PUB") ? user : ALICE)));
            map.put(destination, entry);
        }
    }

    @Override
    public void close() {
        try (waystation) {
            classic.stop();
        } catch (Exception e) {
            throw new IllegalStateException("Failed to stop the brokers", e);
        } finally {
            silenced.forEach(logger -> logger.setLevel(null));
        }
    }
}
