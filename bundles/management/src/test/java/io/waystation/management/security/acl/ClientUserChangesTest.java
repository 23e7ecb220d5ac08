package io.waystation.management.security.acl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.controller.Verdict;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.cluster.FeatureLevel;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tests changes to client users against the shared key-value store and its size limits. */
final class ClientUserChangesTest {
    private static final String SECRET = "secret-of-the-shop";
    private static final ClientUser SHOP =
            new ClientUser(
                    "shop", false, Map.of("orders", "PUB|SUB", "a|b*", "SUB"), Map.of("*", "SUB"));

    private long nowMs = 1_000;
    private final AccessTable table = new AccessTable(() -> Instant.ofEpochMilli(nowMs));
    private ClusterFeatures features = ClusterFeatures.latest();
    private KeyValues shared = KeyValues.EMPTY;

    private Map<String, String> values() {
        return shared.values();
    }

    private void write(Map<String, String> changes) {
        KeyValues.Result written = shared.apply(shared.command(shared.revision() + 1, changes));
        assertEquals(Verdict.CONFIRMED, written.verdict());
        shared = written.keyValues();
    }

    @Test
    void storedUsersBecomeAccessRules() {
        write(add(SHOP, SECRET));
        assertEquals(List.of(SHOP), StoredClientUsers.visibleUsers(values()));
        assertFalse(table.update(values()).isOn());

        write(ClientUserChanges.control(values(), true));
        AccessRules rules = table.update(values());
        assertTrue(rules.isOn());
        ClientRights shop = Objects.requireNonNull(rules.users().get("shop"));
        assertEquals(SECRET, shop.secretKey());
        assertEquals(Permission.SUB, shop.topics().of("a|b|c"));
        ClientRights node = Objects.requireNonNull(rules.users().get(StoredClientUsers.NODE));
        assertTrue(node.isAdministrator());
    }

    private static ClientUser withJms(Map<String, String> queues) {
        return new ClientUser(
                "shop", false, Map.of("A.*", "SUB"), Map.of(), queues, Map.of("N.>", "PUB"));
    }

    /** The text is the format of feature level 7. */
    @Test
    void theMostSpecificJmsRuleAppliesAndOtherwiseTheTopicRules() {
        ClientUser user = withJms(Map.of("A.*", "PUB", "A.B", "DENY", "A.>", "PUB|SUB"));
        write(add(user, SECRET));
        String text =
                SECRET
                        + "  <queue>A.*=PUB,<queue>A.>=PUB|SUB,<queue>A.B=DENY,<topic>N.>=PUB,A.*=SUB"
                        + " ";
        assertEquals(text, StoredClientUsers.text(values(), "shop"));
        assertEquals(List.of(user), StoredClientUsers.visibleUsers(values()));

        Permissions rules = StoredClientUsers.UserWithSecret.of("shop", text).rights().topics();
        assertEquals(
                "[DENY, PUB, PUB|SUB, DENY]",
                Stream.of("A.B", "A.C", "A.C.D", "N.A")
                        .map(name -> rules.ofJms(true, name))
                        .toList()
                        .toString());
        assertEquals(Permission.PUB, rules.ofJms(false, "N.A"));
        assertEquals(Permission.SUB, rules.ofJms(false, "A.B.C"));
        assertEquals(Permission.SUB, rules.of("A.B"));
        assertEquals(Permission.DENY, rules.of("N.A"));
    }

    @Test
    void aJmsRuleNeedsWholeSegmentsAndFeatureLevel7() {
        for (String pattern :
                List.of("", "A*", "A.>.B", "A>", "A,B", "A B", "<topic>A", "a".repeat(256))) {
            assertRejected(Reason.INVALID, () -> add(withJms(Map.of(pattern, "PUB")), SECRET));
        }
        write(add(SHOP, SECRET));
        features = ClusterFeatures.fixed(new FeatureLevel(6), new ClusterId("abc"));
        assertRejected(Reason.INVALID, () -> change(SHOP, withJms(Map.of())));
    }

    @Test
    void aMergeKeepsOnlyTheJmsRightsThatBothSitesGive() {
        ClientUser one = withJms(Map.of("A.B", "PUB|SUB", "Q.>", "PUB|SUB", "Q.*.S", "DENY"));
        ClientUser other = withJms(Map.of("Q.>", "PUB", "Q.E.*", "PUB"));
        String merged =
                new ClientUserMergeRules()
                        .resolve(
                                "client-user.shop",
                                new StoredClientUsers.UserWithSecret(one, "").text(),
                                new StoredClientUsers.UserWithSecret(other, "").text());
        assertEquals(
                withJms(Map.of("A.B", "SUB", "Q.>", "PUB", "Q.*.S", "DENY", "Q.E.*", "DENY")),
                StoredClientUsers.UserWithSecret.of("shop", merged).user());
    }

    @Test
    void rejectsStaleChangesAndUnknownUsers() {
        write(add(SHOP, SECRET));
        assertRejected(Reason.CONFLICT, () -> add(SHOP, SECRET));
        ClientUser wanted = new ClientUser("shop", true, Map.of(), Map.of());
        write(change(SHOP, wanted));
        assertRejected(Reason.CONFLICT, () -> change(SHOP, SHOP));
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
        write(add(SHOP, SECRET));
        write(ClientUserChanges.control(values(), true));
        assertRejected(Reason.INVALID, () -> ClientUserChanges.remove(values(), "shop"));
        write(ClientUserChanges.control(values(), false));
        write(ClientUserChanges.remove(values(), "shop"));
        assertEquals(List.of(), StoredClientUsers.visibleUsers(values()));
    }

    @Test
    void storesLongPermissionListsUpToALimit() {
        Map<String, String> topics = new TreeMap<>();
        for (int i = 0; i < 200; i++) {
            topics.put("a-topic-with-a-rather-long-name-" + i, "SUB");
        }
        ClientUser many = new ClientUser("shop", false, topics, Map.of());
        write(add(many, SECRET));
        assertEquals(List.of(many), StoredClientUsers.visibleUsers(values()));

        write(change(many, SHOP));
        assertEquals(List.of(SHOP), StoredClientUsers.visibleUsers(values()));

        for (int i = 200; i < 400; i++) {
            topics.put("a-topic-with-a-rather-long-name-" + i, "SUB");
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> change(SHOP, new ClientUser("shop", false, topics, Map.of())));
    }

    @Test
    void rejectsInvalidUsers() {
        assertRejected(Reason.INVALID, () -> add("(node)", Map.of(), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop#1", Map.of(), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of("a b", "SUB"), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of("a*b", "SUB"), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of("", "SUB"), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of("orders", "all"), SECRET));
        assertRejected(Reason.INVALID, () -> add("shop", Map.of(), "ends with a blank "));
    }

    @Test
    void thePreviousKeyIsValidUntilItExpiresOrIsRetired() {
        write(add(SHOP, SECRET));
        write(rotate("second-key", 2_000, false));
        write(change(SHOP, new ClientUser("shop", true, Map.of(), Map.of())));
        nowMs = 1_999;
        assertEquals(List.of("second-key", SECRET), validKeys());
        assertRejected(Reason.CONFLICT, () -> rotate("third-key", 0, false));
        nowMs = 2_000;
        assertEquals(List.of("second-key"), validKeys());

        write(rotate("third key", 0, false));
        nowMs = Long.MAX_VALUE;
        assertEquals(List.of("third key", "second-key"), validKeys());
        write(ClientUserChanges.retire(values(), "shop"));
        assertEquals(List.of("third key"), validKeys());
        assertRejected(Reason.NOT_FOUND, () -> ClientUserChanges.retire(values(), "shop"));
    }

    @Test
    void aLostNewKeyIsReplacedAndLeakedKeysEndAtOnce() {
        write(add(SHOP, SECRET));
        assertRejected(Reason.INVALID, () -> rotate(SECRET, 0, false));
        write(rotate("lost-key", 0, false));
        write(rotate("third-key", 0, true));
        assertEquals(List.of("third-key", SECRET), validKeys());
        write(rotate("fourth-key", nowMs, false));
        nowMs--;
        assertEquals(List.of("fourth-key"), validKeys());
    }

    @Test
    void aKeyStoredWithQuotesIsAlsoValidWithoutThem() {
        write(add(SHOP, "\"12345678\""));
        assertEquals(List.of("\"12345678\"", "12345678"), validKeys());
        write(rotate("second-key", 0, false));
        assertEquals(List.of("second-key", "\"12345678\"", "12345678"), validKeys());
    }

    @Test
    void keepsTheFormatOfARotation() {
        String stored = "new\u2423secret  a|b*=SUB,orders=PUB|SUB *=SUB secret-of-the-shop 2000";
        write(add(SHOP, SECRET));
        write(rotate("new secret", 2_000, false));
        assertEquals(stored, values().get("client-user.shop"));
    }

    @Test
    void aBatchIsCheckedAsAWhole() {
        assertRejected(Reason.CONFLICT, () -> addAll(List.of("a", "b", "a")));
        String error =
                String.valueOf(
                        assertThrows(ManagementException.class, () -> addAll(List.of("a", "b c")))
                                .getMessage());
        assertTrue(error.startsWith("b c: An access key must"), error);
    }

    private List<String> validKeys() {
        ClientRights shop = Objects.requireNonNull(table.update(values()).users().get("shop"));
        return Stream.concat(Stream.of(shop.secretKey()), table.otherSecretKeys("shop").stream())
                .toList();
    }

    private Map<String, String> rotate(String secretKey, long expiresAtMs, boolean replace) {
        return ClientUserChanges.rotate(
                values(),
                new ClientUserChanges.Rotation("shop", secretKey, expiresAtMs, replace),
                nowMs);
    }

    private Map<String, String> change(ClientUser seen, ClientUser desired) {
        return ClientUserChanges.change(values(), seen, desired, features);
    }

    private Map<String, String> addAll(List<String> accessKeys) {
        return ClientUserChanges.add(
                values(),
                accessKeys.stream()
                        .map(key ->
                                new NewClientUser(
                                        new ClientUser(key, false, Map.of(), Map.of()), SECRET))
                        .toList(),
                features);
    }

    private Map<String, String> add(ClientUser user, String secretKey) {
        return ClientUserChanges.add(
                values(), List.of(new NewClientUser(user, secretKey)), features);
    }

    private void add(String accessKey, Map<String, String> topics, String secretKey) {
        add(new ClientUser(accessKey, false, topics, Map.of()), secretKey);
    }

    private static void assertRejected(Reason reason, Executable call) {
        assertEquals(reason, assertThrows(ManagementException.class, call).reason());
    }
}
