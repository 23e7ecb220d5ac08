package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.Message;

/**
 * A JMS bridge in each direction, each with a request that has crossed it and awaits its reply.
 * Only the bridge's stored state can route that reply. Verification consumes the requests.
 *
 * <p>The nodes are their own remote broker, so no other server is needed. A {@link Fixture} holds
 * the uploaded JMS API, but not the client, which is a shipped jar.
 */
record BridgeData(Deployment nodes) {
    private static final String BROKER = "/bridge-brokers/old";
    private static final String UPLOADS = "plugins/.cluster/migration-jms";
    private static final List<Route> ROUTES =
            List.of(
                    new Route("inbound", "OLD.REQUESTS", "NEW.REQUESTS"),
                    new Route("outbound", "NEW.INVOICES", "OLD.INVOICES"));

    /**
     * A bridge that is named after its direction, and the queues between which it moves messages.
     */
    private record Route(String name, String source, String target) {
        Map<String, String> definition() {
            boolean isInbound = name.equals("inbound");
            return Map.of(
                    "name", name,
                    "broker", "old",
                    "direction", isInbound ? "INBOUND" : "OUTBOUND",
                    "destination", isInbound ? target : source,
                    "remoteDestination", isInbound ? source : target);
        }

        String replies() {
            return source + ".REPLIES";
        }
    }

    /** Returns whether a file in a node's home is the uploaded client of a release. */
    static boolean isClient(Path file, Release release) throws IOException {
        return Files.mismatch(file, release.jar(JmsClient.MODULE)) < 0;
    }

    void write(ConsoleApi api) throws Exception {
        api.put("/optional-plugins/migration-jms", Map.of());
        api.put(
                BROKER,
                Map.of(
                        "url",
                        url(),
                        "user",
                        ConsoleApi.USER,
                        "password",
                        ConsoleApi.SECRET,
                        "factoryClass",
                        JmsClient.FACTORY));
        api.upload(BROKER + "/files/api.jar", Files.readAllBytes(Release.jmsApi("javax")));
        uploadClient(api);
        try (JmsClient client = new JmsClient(nodes);
                JMSContext jms = client.factory().createContext()) {
            for (Route route : ROUTES) {
                api.post("/bridges", route.definition());
                jms.createProducer()
                        .setJMSReplyTo(jms.createQueue(route.replies()))
                        .setJMSCorrelationID(route.name())
                        .send(jms.createQueue(route.source()), "request");
                awaitDepth(api, route.target(), 1);
                awaitDepth(api, route.source(), 0);
            }
        }
    }

    /** Keeps the client, which has several megabytes, out of the backups that follow. */
    void deleteClient(ConsoleApi api) throws Exception {
        List<Path> copies = copies(api, "client.jar");
        api.delete(BROKER + "/files/client.jar");
        // A node would keep the unused file for ten minutes, and include it in its backups.
        for (Path copy : copies) {
            Files.deleteIfExists(copy);
        }
    }

    /** Checks that a restore has brought back the bridges as stopped, with the uploaded API. */
    void verifyRestored(ConsoleApi api) {
        Deployment.eventually()
                .until(
                        () -> api.get("/bridges").findValuesAsText("state"),
                        List.of("STOPPED", "STOPPED")::equals);
        for (Path copy : copies(api, "api.jar")) {
            Deployment.eventually().alias(copy.toString()).until(() -> Files.exists(copy));
        }
    }

    /** Returns where each node stores an uploaded file. */
    private List<Path> copies(ConsoleApi api, String file) {
        String sha256 = api.get("/bridge-brokers").requiredAt("/0/files/" + file).asText();
        return nodes.nodes().stream()
                .map(node -> nodes.cluster().home(node).resolve(UPLOADS).resolve(sha256))
                .toList();
    }

    void verify(ConsoleApi api) throws Exception {
        // The ports differ from those of the recording. The URL changes first, so that the client
        // never connects to the former ones. The password and the API jar remain the stored ones.
        api.put(BROKER, Map.of("url", url()));
        uploadClient(api);
        Deployment.eventually()
                .until(
                        () -> api.get("/bridges").findValuesAsText("state"),
                        List.of("RUNNING", "RUNNING")::equals);
        String refusal =
                assertThrows(IOException.class, () -> api.delete("/bridges/inbound")).getMessage();
        assertTrue(refusal.contains("requests"), refusal);
        try (JmsClient client = new JmsClient(nodes);
                JMSContext jms = client.factory().createContext()) {
            for (Route route : ROUTES) {
                Message request = expect(jms, route.target(), "request");
                jms.createProducer()
                        .setJMSCorrelationID(request.getJMSCorrelationID())
                        .send(request.getJMSReplyTo(), "reply");
                expect(jms, route.replies(), "reply");

                jms.createProducer().send(jms.createQueue(route.source()), "appended");
                expect(jms, route.target(), "appended");
            }
        }
    }

    private void uploadClient(ConsoleApi api) throws Exception {
        api.upload(
                BROKER + "/files/client.jar",
                Files.readAllBytes(nodes.release().jar(JmsClient.MODULE)));
    }

    private static void awaitDepth(ConsoleApi api, String queue, int depth) {
        Deployment.eventually()
                .until(() -> api.get("/jms/queues/" + queue).required("depth").asInt() == depth);
    }

    private static Message expect(JMSContext jms, String queue, String text) throws JMSException {
        try (JMSConsumer consumer = jms.createConsumer(jms.createQueue(queue))) {
            Message message = consumer.receive(Deployment.TIMEOUT.toMillis());
            assertNotNull(message, queue);
            assertEquals(text, message.getBody(String.class));
            return message;
        }
    }

    private String url() {
        return "waystation://" + nodes.cluster().nameServers().replace(';', ',');
    }
}
