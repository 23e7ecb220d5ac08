package io.waystation.management.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.ChangeKeyValues;
import io.waystation.controller.KeyValues;
import io.waystation.controller.Verdict;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.access.AccessRules;
import io.waystation.spi.access.ClientRights;
import io.waystation.spi.access.Permission;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Tests changes to client users against the shared key-value store and its size limits. */
final class ClientUserChangesTest {
    private static final String SECRET = "secret-of-the-shop";
    private static final ClientUser SHOP =
            new ClientUser(
                    "shop", false, Map.of("orders", "PUB|SUB", "a|b*", "SUB"), Map.of("*", "SUB"));

    private KeyValues shared = KeyValues.EMPTY;

    private Map<String, String> values() {
        return shared.values();
    }

    private void write(Map<String, String> changes) {
        KeyValues.Result written =
                shared.apply(
                        new ChangeKeyValues(shared.revision() + 1, shared.revision(), changes));
        assertEquals(Verdict.CONFIRMED, written.verdict());
        shared = written.keyValues();
    }

    @Test
    void storedUsersBecomeAccessRules() {
        write(ClientUserChanges.add(values(), SHOP, SECRET));
        assertEquals(List.of(SHOP), StoredClientUsers.visibleUsers(values()));
        assertFalse(StoredClientUsers.rules(values()).isOn());

        write(ClientUserChanges.control(values(), true));
        AccessRules rules = StoredClientUsers.rules(values());
        assertTrue(rules.isOn());
        ClientRights shop = Objects.requireNonNull(rules.users().get("shop"));
        assertEquals(SECRET, shop.secretKey());
        assertEquals(Permission.SUB, shop.topics().of("a|b|c"));
        ClientRights node = Objects.requireNonNull(rules.users().get(StoredClientUsers.NODE));
        assertTrue(node.isAdministrator());
    }

    @Test
    void rejectsStaleChangesAndUnknownUsers() {
        write(ClientUserChanges.add(values(), SHOP, SECRET));
        assertRejected(Reason.CONFLICT, () -> ClientUserChanges.add(values(), SHOP, SECRET));
        ClientUser wanted = new ClientUser("shop", true, Map.of(), Map.of());
        write(ClientUserChanges.change(values(), SHOP, wanted));
        assertRejected(Reason.CONFLICT, () -> ClientUserChanges.change(values(), SHOP, SHOP));
        assertEquals(
                SECRET,
                StoredClientUsers.find(values(), "shop").orElseThrow().secretKey(),
                "stays");
        assertRejected(Reason.NOT_FOUND, () -> ClientUserChanges.remove(values(), "other"));
        assertRejected(
                Reason.NOT_FOUND, () -> ClientUserChanges.remove(values(), StoredClientUsers.NODE));
    }

    @Test
    void accessControlRequiresAtLeastOneUser() {
        assertRejected(Reason.INVALID, () -> ClientUserChanges.control(values(), true));
        write(ClientUserChanges.add(values(), SHOP, SECRET));
        write(ClientUserChanges.control(values(), true));
        assertRejected(Reason.INVALID, () -> ClientUserChanges.remove(values(), "shop"));
        write(ClientUserChanges.control(values(), false));
        write(ClientUserChanges.remove(values(), "shop"));
        assertEquals(List.of(), StoredClientUsers.visibleUsers(values()));
    }

    @Test
    void splitsLongPermissionListsAcrossValues() {
        Map<String, String> topics = new TreeMap<>();
        for (int i = 0; i < 200; i++) {
            topics.put("a-topic-with-a-rather-long-name-" + i, "SUB");
        }
        ClientUser many = new ClientUser("shop", false, topics, Map.of());
        write(ClientUserChanges.add(values(), many, SECRET));
        assertEquals(List.of(many), StoredClientUsers.visibleUsers(values()));
        int before = values().size();
        write(ClientUserChanges.change(values(), many, SHOP));
        assertEquals(List.of(SHOP), StoredClientUsers.visibleUsers(values()));
        assertNotEquals(before, values().size(), "the extra parts are deleted");
        for (int i = 200; i < 400; i++) {
            topics.put("a-topic-with-a-rather-long-name-" + i, "SUB");
        }
        assertThrows(
                IllegalArgumentException.class,
                () ->
                        ClientUserChanges.change(
                                values(), SHOP, new ClientUser("shop", false, topics, Map.of())));
    }

    @Test
    void rejectsInvalidUsers() {
        assertRejected(Reason.INVALID, () -> add("(node)", Map.of(), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop#1", Map.of(), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of("a b", "SUB"), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of("a*b", "SUB"), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of("", "SUB"), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of("orders", "all"), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of(), "with a blank"));
    }

    private void add(String accessKey, Map<String, String> topics, String secretKey) {
        ClientUserChanges.add(
                values(), new ClientUser(accessKey, false, topics, Map.of()), secretKey);
    }

    private static void assertRejected(Reason reason, Executable call) {
        assertEquals(reason, assertThrows(ManagementException.class, call).reason());
    }
}
