package io.waystation.management.security.oidc;

import static io.waystation.management.security.oidc.TestProvider.AUDIENCE;
import static io.waystation.management.security.oidc.TestProvider.CLIENT;
import static io.waystation.management.security.oidc.TestProvider.DISCOVERY;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.management.Administrator;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.TestReport;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.security.oidc.TestProvider.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

final class OidcConfigurationTest {
    private static final String ISSUER = "https://sso.example/realms/a";
    private static final OidcSettings SETTINGS =
            TestProvider.settings(ISSUER, CLIENT, AUDIENCE, "");

    private final List<Change> audit = new ArrayList<>();
    private NodeMetadata metadata;
    private KeyValueCache shared;
    private OidcConfiguration oidc;

    @BeforeEach
    void open(@TempDir Path directory) {
        metadata = NodeMetadata.standalone(directory);
        shared = metadata.store();
        oidc =
                new OidcConfiguration(
                        new Administrator(audit, "admin", "127.0.0.1"),
                        shared,
                        () -> List.of("https://a.example:8080", "https://b.example:8080"));
    }

    @AfterEach
    void close() {
        metadata.close();
    }

    @Test
    void keepsTheSecretButNeverRevealsIt() {
        oidc.save(SETTINGS);
        OidcConfiguration.OidcState state = oidc.read();
        assertNull(state.settings().clientSecret());
        assertTrue(state.hasClientSecret());
        assertEquals(
                List.of(
                        "https://a.example:8080/oidc/callback",
                        "https://b.example:8080/oidc/callback"),
                state.redirectUris());

        oidc.save(state.settings());
        assertEquals(Optional.of(SETTINGS), StoredOidc.read(shared.current()));
        assertFalse(audit.toString().contains(SETTINGS.clientSecret()));

        OidcSettings moved =
                TestProvider.settings("https://127.0.0.1:1", CLIENT, AUDIENCE, "").withSecret(null);
        assertInvalid("secret again", () -> oidc.save(moved));
        assertInvalid("secret again", () -> oidc.test(moved, "", ""));

        oidc.save(SETTINGS.withSecret(""));
        assertFalse(oidc.read().hasClientSecret());
        assertFalse(shared.current().values().toString().contains(SETTINGS.clientSecret()));
        oidc.remove();
        assertEquals(Map.of(), shared.current().values());
    }

    @Test
    void sendsTheSavedSecretOnlyToAServerOfTheSavedCa(@TempDir Path directory) {
        String ca = Pem.of(new CertificateIssuer(directory).authority("Company CA", 1).chain());
        try (TestProvider provider = new TestProvider()) {
            oidc.save(provider.settings(CLIENT, AUDIENCE));
            OidcSettings otherCa = TestProvider.settings(provider.issuer(), CLIENT, AUDIENCE, ca);
            assertInvalid("secret again", () -> oidc.save(otherCa.withSecret(null)));
            assertInvalid("secret again", () -> oidc.test(otherCa.withSecret(null), "", ""));
            assertEquals(List.of(), provider.requests);

            oidc.save(otherCa);
            assertTrue(audit.getLast().before().contains(" ca=default "), audit::toString);
            assertTrue(
                    audit.getLast().after().matches(".* ca=\\p{XDigit}{16} .*"), audit::toString);
            String pasted = ca.replace("\n", "\r\n");
            oidc.save(
                    TestProvider.settings(provider.issuer(), CLIENT, "", pasted).withSecret(null));
            assertEquals(
                    SETTINGS.clientSecret(),
                    StoredOidc.read(shared.current()).orElseThrow().clientSecret());
        }
    }

    @Test
    void readsTheStoredFormat() {
        Map<String, String> stored =
                Map.of(
                        "sign-in.oidc.settings.0",
                        """
                        {"enabled":true,"displayName":"Company","issuer":"https://sso.example/realms/a",\
                        "clientId":"console","clientSecret":null,"scopes":"profile",\
                        "usernameClaim":"preferred_username","rolesClaim":"access.roles",\
                        "roles":{"administrators":["admins"],"operators":["ops"],"viewers":["staff"]},\
                        "audience":"waystation-api","tokenAgeMinutesMax":90,"caCertificates":""}\
                        """,
                        "sign-in.oidc.secret.0",
                        "\"the-client-secret\"");
        assertEquals(Optional.of(SETTINGS), StoredOidc.read(new KeyValues(1, stored, List.of())));
        oidc.save(SETTINGS);
        assertEquals(stored, shared.current().values());
    }

    @Test
    void rejectsInvalidSettings() {
        for (String issuer :
                List.of(
                        "",
                        "sso.example",
                        "http://sso.example",
                        "http://127.0.0.1.example",
                        "https://user:password@sso.example",
                        "https://sso.example?a=b")) {
            assertInvalid(
                    "https://", () -> oidc.save(TestProvider.settings(issuer, CLIENT, "", "")));
        }
        assertInvalid(
                ".well-known",
                () -> oidc.save(TestProvider.settings(ISSUER + DISCOVERY, CLIENT, "", "")));
        assertInvalid("client ID", () -> oidc.save(TestProvider.settings(ISSUER, " ", "", "")));
        assertInvalid("one line", () -> oidc.save(SETTINGS.withSecret("x".repeat(501))));
        assertInvalid(
                "PEM", () -> oidc.save(TestProvider.settings(ISSUER, CLIENT, "", "/etc/ca.pem")));
        assertEquals(Map.of(), shared.current().values());
        assertFalse(audit.toString().contains("password"));
    }

    @Test
    void namesTheStepThatFailed() {
        try (TestProvider provider = new TestProvider()) {
            OidcSettings settings = provider.settings(CLIENT, AUDIENCE);
            for (Map.Entry<String, String> wrong :
                    Map.of("issuer", ISSUER, "token_endpoint", "http://sso.example/token")
                            .entrySet()) {
                Map<String, Object> document = provider.discovery();
                document.put(wrong.getKey(), wrong.getValue());
                provider.respond(DISCOVERY, Response.json(document));
                assertFailsAt("discovery", wrong.getKey(), settings);
            }
            provider.respond(DISCOVERY, new Response(200, "<html>"));
            assertFailsAt("discovery", "not a discovery document", settings);
            provider.respond(DISCOVERY, Response.json(provider.discovery()));

            provider.respond("/keys", new Response(200, "{\"keys\": []}"));
            assertFailsAt("signing-keys", "no RSA or EC", settings);
            provider.publish(TestProvider.KEY);

            provider.respond("/token", new Response(401, "{\"error\": \"invalid_client\"}"));
            assertFailsAt("client", "invalid_client", settings);
            provider.respond("/token", new Response(400, "{\"error\": \"invalid_grant\"}"));
            assertFailsAt("redirect-uri", "https://a.example:8080/oidc/callback", settings);
        }
    }

    private void assertFailsAt(String step, String text, OidcSettings settings) {
        TestReport report = oidc.test(settings, "", "");
        assertEquals(step, report.failedStep(), report::toString);
        assertTrue(report.steps().getLast().detail().toString().contains(text), report::toString);
    }

    private static void assertInvalid(String text, Runnable work) {
        ManagementException error = assertThrows(ManagementException.class, work::run);
        assertEquals(Reason.INVALID, error.reason());
        assertTrue(error.getMessage().contains(text), error::getMessage);
    }
}
