package io.waystation.management.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.service.ConsoleSynchronizer;
import io.waystation.management.state.H2Database;
import io.waystation.management.state.KeyValueCache;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

class ApiTokenStoreTest {
    private static final ApiToken TOKEN = new ApiToken("scraper", Role.VIEWER, "admin", 7);

    @Test
    void aTokenSurvivesARestartUntilItIsRevoked(@TempDir Path directory) {
        String secret;
        try (H2Database database = ConsoleSynchronizer.openDatabase(directory)) {
            secret = open(database).create(TOKEN);
        }
        try (H2Database database = ConsoleSynchronizer.openDatabase(directory)) {
            ApiTokenStore tokens = open(database);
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
        try (H2Database database = ConsoleSynchronizer.openDatabase(directory)) {
            ApiTokenStore tokens = open(database);
            tokens.store()
                    .change(
                            _ ->
                                    Map.of(
                                            "token.42fc58478ebca99dabc84161073f44b8937ef4b2c05a4090cfeacc03250d02fc",
                                            "scraper VIEWER admin 7"));
            assertEquals(Optional.of(TOKEN), tokens.find("wst_0"));
        }
    }

    private static ApiTokenStore open(H2Database database) {
        return new ApiTokenStore(new KeyValueCache(database, Optional.empty()));
    }
}
