package io.waystation.system.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * What feature level 3 added, written under one release and verified under another: a recovery
 * passphrase, a key rotation, a quota, a JMS policy, client CAs and {@link OpenMessagingData}.
 *
 * @param driver the release whose OpenMessaging driver the application uses
 */
record LevelThreeData(Deployment nodes, Release driver) {
    /** The passphrase of the secrets and of cluster backups. */
    static final String PASSPHRASE = "a passphrase only for release tests";

    /** Together, their certificates exceed the size of one of the controller's values. */
    private static final List<String> AUTHORITIES = List.of("Shop CA", "Billing CA", "Depot CA");

    private static final int AUTHORITY_DAYS = 3_650;
    private static final int RATE = 4_711;

    void write(ConsoleApi api) throws Exception {
        api.post(
                "/client-users", Map.of("accessKey", "rotated", "topics", Map.of("Orders", "SUB")));
        api.post("/client-users/rotated/rotate-key", Map.of());
        api.put(
                "/quotas",
                Map.of(
                        "kind",
                        "SEND",
                        "name",
                        "rotated",
                        "topic",
                        "Orders",
                        "messagesPerSecond",
                        RATE));
        api.put(
                "/jms/policies/POLICED.*",
                Map.of("deliveriesMax", 3, "deadLetterQueue", "DEAD.{name}"));
        CertificateIssuer issuer = new CertificateIssuer(nodes.directory());
        for (String name : AUTHORITIES) {
            String pem = Pem.of(issuer.authority(name, AUTHORITY_DAYS).chain());
            api.upload("/client-certificates/authorities", pem.getBytes(StandardCharsets.US_ASCII));
        }
        new OpenMessagingData(nodes, driver).write();
        api.put("/secrets/passphrase", Map.of("passphrase", PASSPHRASE));
    }

    void verify(ConsoleApi api) throws Exception {
        api.post("/secrets/unlock", Map.of("passphrase", PASSPHRASE));
        assertEquals(0, api.get("/secrets").required("plaintextEntries").asInt());
        verifyBackedUp(api);
    }

    /** Verifies all but the recovery passphrase, which a backup does not hold. */
    void verifyBackedUp(ConsoleApi api) throws Exception {
        new OpenMessagingData(nodes, driver).verify();
        assertEquals(List.of("rotated"), api.get("/key-rotations").findValuesAsText("accessKey"));
        assertEquals(RATE, api.get("/quotas").findPath("messagesPerSecond").asInt());
        List<String> queues = api.get("/jms/policies").findValuesAsText("deadLetterQueue");
        assertTrue(queues.contains("DEAD.{name}"), queues::toString);
        String certificates = api.get("/client-certificates").toString();
        assertTrue(AUTHORITIES.stream().allMatch(certificates::contains), certificates);
    }
}
