package io.waystation.management.core.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.core.metadata.NodeMetadata;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

class ApiTokenStoreTest {
    private static final ApiToken TOKEN = ApiToken.of("scraper", Grant.of(Role.VIEWER), "admin", 7);

    @Test
    void aTokenSurvivesARestartUntilItIsRevoked(@TempDir Path directory) {
        String secret;
        try (NodeMetadata metadata = NodeMetadata.standalone(directory)) {
            secret = open(metadata).create(TOKEN);
        }
        try (NodeMetadata metadata = NodeMetadata.standalone(directory)) {
            ApiTokenStore tokens = open(metadata);
            assertEquals(Optional.of(TOKEN), tokens.find(secret));
            assertFalse(
                    tokens.store()
                            .current()
                            .values()
                            .toString()
                            .contains(secret.substring(ApiToken.PREFIX.length())));
            assertThrows(ManagementException.class, () -> tokens.create(TOKEN));

            tokens.revoke(TOKEN.name());
            assertTrue(tokens.find(tokens.create(TOKEN)).isPresent());
            assertEquals(Optional.empty(), tokens.find(secret));
        }
    }

    @Test
    void readsTheStoredFormat(@TempDir Path directory) {
        try (NodeMetadata metadata = NodeMetadata.standalone(directory)) {
            ApiTokenStore tokens = open(metadata);
            tokens.store()
                    .change(_ ->
                            Map.of(
                                    "token.42fc58478ebca99dabc84161073f44b8937ef4b2c05a4090cfeacc03250d02fc",
                                    "scraper VIEWER admin 7"));
            assertEquals(Optional.of(TOKEN), tokens.find("wst_0"));
        }
    }

    private static ApiTokenStore open(NodeMetadata metadata) {
        return new ApiTokenStore(metadata.store());
    }
}
