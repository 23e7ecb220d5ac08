package io.waystation.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.conversion.DocumentParts;
import io.waystation.internal.secret.SecretsKey;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests the limits of the document types, and the parts that earlier releases store. */
class DocumentTypeTest {

    private static final String LISTS = "client-certificates.crl.0";
    private static final String FULL = "x".repeat(1_000);
    private static final Map<String, String> WHOLE =
            Map.of(
                    LISTS,
                    FULL + FULL + "a",
                    "client-user.shop.0",
                    FULL + "b",
                    "client-user.shop.1",
                    "c",
                    "account.ada.0",
                    FULL,
                    "account.ada.1",
                    "d");
    private static final Map<String, String> PARTS =
            Map.of(
                    LISTS,
                    FULL,
                    "client-certificates.crl.1",
                    FULL,
                    "client-certificates.crl.2",
                    "a",
                    "client-user.shop.0",
                    FULL,
                    "client-user.shop.0#1",
                    "b",
                    "client-user.shop.1",
                    "c",
                    "account.ada.0",
                    FULL,
                    "account.ada.1",
                    "d");

    private static String refusal(KeyValues store, String key, String text) {
        return store.exceededLimit(store.command(1, Map.of(key, text))).toString();
    }

    @Test
    void aFullTypeLeavesRoomForOperationsAndCanShrink() {
        KeyValues full =
                new KeyValues(
                        1,
                        IntStream.range(0, 1_000)
                                .boxed()
                                .collect(Collectors.toMap(i -> "account." + i, _ -> FULL)),
                        List.of());
        assertEquals("", refusal(full, DocumentType.RESTORE_STATE.key(), FULL));
        assertEquals("", refusal(full, LISTS, FULL.repeat(1_000)));
        assertEquals("", refusal(full, "account.1", "shorter"));
        assertEquals(
                "The stored entries account.* exceed 320 KiB; remove some",
                refusal(full, "account.new", "x"));
    }

    @Test
    void everyTypeHoldsItsLongestDocumentAndNoLongerOne() {
        SecretsKey key = SecretsKey.generate();
        for (DocumentType type : DocumentType.values()) {
            assertEquals(type, DocumentType.of(type.key()));
            String text = "x".repeat(type.charsMax());
            String stored =
                    type.secrecy() == DocumentType.Secrecy.PLAIN
                            ? text
                            : key.encrypt(type.key(), text);
            assertEquals("", refusal(KeyValues.EMPTY, type.key(), stored));
            assertTrue(refusal(KeyValues.EMPTY, type.key(), text + "x").contains("too long"));
        }
    }

    @Test
    void aRestoreFitsOneCommandAndTheStoreOneMessage() {
        // A restore imports the bridges with a command of their own.
        Predicate<DocumentType> isBridges = DocumentType.BRIDGES::equals;
        assertTrue(capacity(isBridges) < 8 << 20);
        assertTrue(
                capacity(
                                isBridges
                                        .negate()
                                        .and(type ->
                                                type.scope() == DocumentType.Scope.INSTALLATION))
                        < 8 << 20);
        assertTrue(capacity(_ -> true) < 15 << 20);
    }

    private static long capacity(Predicate<DocumentType> types) {
        return Stream.of(DocumentType.values())
                .filter(types)
                .mapToLong(DocumentType::capacityBytes)
                .sum();
    }

    @Test
    void convertsThePartsOfEarlierReleases() {
        for (Map<String, String> form : List.of(WHOLE, PARTS)) {
            assertEquals(WHOLE, DocumentParts.join(form));
            assertEquals(PARTS, DocumentParts.split(form));
            assertEquals(WHOLE, DocumentParts.changes(Map.of(), form));
        }
        assertEquals(DocumentType.LDAP_SETTINGS, DocumentType.of("sign-in.ldap.secret.12"));
    }

    @Test
    void aChangeLeavesNoOldPart() {
        KeyValues old = new KeyValues(1, PARTS, List.of());
        assertEquals(WHOLE, old.valuesAfter(DocumentParts.changes(PARTS, WHOLE)));
        assertEquals(
                Map.of("client-user.shop.0", "", "client-user.shop.0#1", ""),
                DocumentParts.changes(PARTS, Map.of("client-user.shop.0", "")));
    }
}
