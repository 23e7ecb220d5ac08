package io.waystation.management.security.oidc;

import static io.waystation.management.security.oidc.TestProvider.AUDIENCE;
import static io.waystation.management.security.oidc.TestProvider.CLIENT;
import static io.waystation.management.security.oidc.TestProvider.DISCOVERY;
import static io.waystation.management.security.oidc.TestProvider.KEY;
import static io.waystation.management.security.oidc.TestProvider.NEXT_KEY;
import static io.waystation.management.security.oidc.TestProvider.sign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.auth.ExternalIdentity;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.security.oidc.TestProvider.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

final class BearerTokenTest {
    private final TestProvider provider = new TestProvider();

    @AfterEach
    void stop() {
        provider.close();
    }

    @Test
    void grantsTheHighestMappedRole() {
        assertEquals(
                new ExternalIdentity("oidc", "alice", "id-1", Grant.of(Role.OPERATOR)),
                user(sign(valid())));
        assertEquals("oidc:id-1", user(sign(valid().claim("preferred_username", null))).who());
        for (Object access : List.of(Map.of("roles", List.of("Admins", 7)), "admins")) {
            assertFails(Reason.NOT_ALLOWED, "has no role", sign(valid().claim("access", access)));
        }
    }

    @Test
    void findsNestedClaimsWhoseNamesContainDots() {
        Map<String, Object> claims =
                Map.of(
                        "https://example.com/role",
                        "one",
                        "resources",
                        Map.of("my.app", Map.of("roles", Map.of("two", true))));
        assertEquals(
                Optional.of(List.of("one")), Claims.strings(claims, "https://example.com/role"));
        assertEquals(Optional.of(List.of("two")), Claims.strings(claims, "resources.my.app.roles"));
        assertEquals(Optional.empty(), Claims.strings(claims, "resources.my"));
    }

    @Test
    void refusesAWrongIssuerOrAudience() {
        assertRefused("wrong issuer", sign(valid().issuer(provider.issuer() + "/")));
        assertRefused("wrong issuer", sign(valid().issuer(null)));
        assertRefused("audience", sign(provider.claims("another-api")));
        assertRefused("audience", sign(valid().audience(List.of())));
        provider.configure(provider.settings(CLIENT, ""));
        assertRefused("no audience is set", sign(provider.claims("")));
    }

    @Test
    void refusesAWrongTime() {
        assertEquals("alice", user(sign(at("exp", -29))).name());
        assertRefused("has expired", sign(at("exp", -31)));
        assertRefused("not valid yet", sign(at("nbf", 31)));
        assertRefused("not valid yet", sign(at("iat", 31)));
        assertRefused("older than 90 minutes", sign(at("iat", -90 * 60 - 1)));
        for (String claim : List.of("exp", "iat", "sub")) {
            assertRefused("lacks", sign(valid().claim(claim, null)));
        }
    }

    @Test
    void refusesAWrongAlgorithmOrSignature() throws JOSEException {
        assertRefused("not a signed JWT", new PlainJWT(valid().build()).serialize());
        assertRefused(
                "algorithm HS256",
                sign(
                        valid(),
                        new JWSHeader.Builder(JWSAlgorithm.HS256).keyID(KEY.getKeyID()),
                        new MACSigner(KEY.toPublicKey().getEncoded())));
        RSAKey other = new RSAKey.Builder(NEXT_KEY).keyID(KEY.getKeyID()).build();
        assertRefused("Invalid signature", sign(valid(), other, "JWT"));
    }

    @Test
    void refusesOtherTypesOfToken() {
        provider.configure(provider.settings(CLIENT, CLIENT));
        for (String token :
                List.of(
                        sign(provider.claims(CLIENT)),
                        sign(scoped().claim("typ", "ID")),
                        sign(scoped().claim("typ", "Refresh")),
                        sign(scoped().claim("token_use", "id")),
                        sign(scoped().claim("nonce", "n")),
                        sign(scoped(), KEY, "logout+jwt"))) {
            assertRefused("not an access token", token);
        }
        assertRefused("bound", sign(scoped().claim("cnf", Map.of("jkt", "x"))));
        for (String token :
                List.of(
                        sign(scoped()),
                        sign(provider.claims(CLIENT).claim("typ", "Bearer")),
                        sign(provider.claims(CLIENT), KEY, "application/at+JWT"))) {
            assertEquals("alice", user(token).name());
        }
    }

    @Test
    void refusesMalformedTokensWithAShortMessage() {
        String header = sign(valid()).split("\\.", -1)[0];
        for (String token :
                List.of(
                        "e.",
                        "e30.e30.AA",
                        header + "..",
                        header + "." + Base64URL.encode("null") + ".AA",
                        Base64URL.encode("{\"alg\":" + "[".repeat(10_000)) + ".e30.AA",
                        sign(valid().claim("exp", "tomorrow")),
                        sign(valid().claim("pad", "x".repeat(TokenVerifier.TOKEN_CHARS_MAX))),
                        sign(valid().claim("preferred_username", "x".repeat(200))),
                        sign(valid().issuer("a\nb".repeat(1_000))))) {
            String message = assertRefused("", token);
            assertTrue(message.length() <= 400, message);
            assertFalse(message.contains("\n"), message);
        }
    }

    @Test
    void followsAKeyRotationAndLimitsItsRequests() {
        String old = sign(valid());
        String next = sign(valid(), NEXT_KEY, "JWT");
        assertEquals("alice", user(old).name());
        for (int i = 0; i < 10; i++) {
            assertRefused("cannot be verified", next);
        }
        assertEquals(1, provider.count("/keys"));

        provider.publish(NEXT_KEY);
        provider.advance(Discovery.REFETCH_INTERVAL);
        assertEquals("alice", user(next).name());
        assertRefused("cannot be verified", old);

        provider.publish(KEY);
        provider.advance(Discovery.CACHE_TIME);
        assertRefused("cannot be verified", sign(valid(), NEXT_KEY, "JWT"));
    }

    @Test
    void reportsAnOutageAndRecovers() {
        provider.respond("/keys", new Response(503, ""));
        assertFails(Reason.FAILED, "status 503", sign(valid()));
        provider.publish(KEY);
        assertFails(Reason.FAILED, "status 503", sign(valid()));
        provider.advance(Discovery.REFETCH_INTERVAL);
        assertEquals("alice", user(sign(valid())).name());
    }

    @Test
    void limitsTheSizeOfAResponse() {
        provider.respond(
                "/keys", new Response(200, " ".repeat(ProviderHttp.RESPONSE_BYTES_MAX + 1)));
        assertFails(Reason.FAILED, "Cannot read the response", sign(valid()));
    }

    @Test
    void aProviderThatHangsHoldsFewThreadsForALimitedTime() throws Exception {
        CompletableFuture<Response> late = new CompletableFuture<>();
        provider.respond(DISCOVERY, late::join);
        String token = sign(valid());
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CompletionService<String> results = new ExecutorCompletionService<>(threads);
            for (int i = 0; i <= Discovery.WAITERS_MAX; i++) {
                var _ = results.submit(() -> assertFails(Reason.FAILED, "", token));
            }
            String first = results.take().get();
            assertTrue(first.startsWith("Too many requests"), first);

            ProviderHttp http = new ProviderHttp(Outbound.NONE, "", Duration.ofMillis(100));
            URI uri = URI.create(provider.issuer() + DISCOVERY);
            String timeout = assertThrows(OidcException.class, () -> http.get(uri)).getMessage();
            assertTrue(timeout.contains("did not respond"), timeout);
            late.complete(new Response(503, ""));
        }
    }

    @Test
    void ignoresTokensWhileItIsNotConfigured() {
        for (Map<String, String> stored :
                List.of(Map.<String, String>of(), Map.of("sign-in.oidc.settings.0", "{damaged"))) {
            provider.store(stored);
            assertEquals(Optional.empty(), provider.service.authenticateToken(sign(valid())));
            assertEquals(Optional.empty(), provider.service.displayName());
        }
        assertEquals(List.of(), provider.requests);
    }

    private JWTClaimsSet.Builder valid() {
        return provider.claims(AUDIENCE);
    }

    private JWTClaimsSet.Builder scoped() {
        return provider.claims(CLIENT).claim("scope", "profile");
    }

    private JWTClaimsSet.Builder at(String claim, long secondsFromNow) {
        return valid().claim(claim, provider.secondsFromNow(secondsFromNow));
    }

    private ExternalIdentity user(String token) {
        return provider.service.authenticateToken(token).orElseThrow();
    }

    private String assertRefused(String text, String token) {
        return assertFails(Reason.NOT_SIGNED_IN, text, token);
    }

    private String assertFails(Reason reason, String text, String token) {
        ManagementException error = assertThrows(ManagementException.class, () -> user(token));
        assertEquals(reason, error.reason(), error::getMessage);
        assertTrue(error.getMessage().contains(text), error::getMessage);
        return error.getMessage();
    }
}
