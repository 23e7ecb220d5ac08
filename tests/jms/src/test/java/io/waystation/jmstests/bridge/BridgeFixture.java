package io.waystation.jmstests.bridge;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.NodeKind;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;

import javax.jms.ConnectionFactory;
import javax.jms.JMSException;

/** A cluster with TLS, access control and the plugin, and the brokers of both vendors. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class BridgeFixture {
    final Map<Vendor, VendorProcess> brokers = new EnumMap<>(Vendor.class);
    TestCluster cluster;
    BridgeAdmin admin;

    ConnectionFactory factory;

    final void start(NodeKind kind, int nodes, String strategy, Path directory) throws Exception {
        startCluster(
                kind,
                nodes,
                strategy,
                directory,
                Map.of("activemq-*", "PUB|SUB", "artemis-*", "PUB|SUB"));
        for (Vendor vendor : Vendor.values()) {
            brokers.put(vendor, new VendorProcess(vendor));
            admin.register(brokers.get(vendor));
        }
    }

    final void startCluster(
            NodeKind kind, int nodes, String strategy, Path directory, Map<String, String> rights)
            throws Exception {
        cluster =
                new TestCluster(
                                kind,
                                new ClusterPlan(
                                        nodes,
                                        1,
                                        strategy,
                                        Map.of("tls.mode", "enforcing", "console.tls", "false")))
                        .start();
        cluster.setUpAdministrator();
        admin = new BridgeAdmin(cluster.administrator("n1"));
        JsonNode keys =
                admin.api().post("/client-users", Map.of("accessKey", "shop", "topics", rights));
        cluster.commandAsAdministrator("client-user", "access-control", "on");
        Path authority =
                Files.writeString(directory.resolve("ca.pem"), cluster.command("n1", "tls", "ca"));
        factory =
                new WaystationConnectionFactory(
                        cluster.url() + "?allowedClasses=*&trustStore=" + authority,
                        "shop",
                        keys.findValue("secretKey").asText());
        admin.install();
    }

    /** Connects to Waystation as a user who has permissions only on the bridged destinations. */
    final Application connect() throws JMSException {
        return new Application(factory.createConnection());
    }

    final void deleteAllBridges() {
        for (JsonNode each : admin.api().get("/bridges")) {
            admin.api().delete("/bridges/" + each.at("/bridge/name").asText() + "?force=true");
        }
    }

    final String aside(String bridge) {
        return admin.api().get("/jms/queues/waystation." + bridge + ".aside/messages").toString();
    }

    @AfterAll
    final void stop() {
        brokers.values().forEach(VendorProcess::close);
        if (cluster != null) {
            cluster.close();
        }
    }
}
