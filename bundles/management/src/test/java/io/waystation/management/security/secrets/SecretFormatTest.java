package io.waystation.management.security.secrets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.KeyValues;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.secret.SecretsKey;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.management.core.state.SecretEntries;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.core.state.Setting;
import io.waystation.management.core.state.ValueFile;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Tests that the key file and the encrypted values of feature levels 3 and 4 stay readable. */
final class SecretFormatTest implements SecretCipher.Peers {
    private static final String MAIL = Setting.MAIL_PASSWORD.key();

    private Map<String, String> stored = new TreeMap<>();
    private SecretCipher cipher = SecretCipher.disabled();

    @BeforeEach
    void copyFixtures(@TempDir Path home) throws IOException {
        copy("keys-3", home.resolve(KeyRing.FILE));
        copy("values-3", home.resolve("values"));
        stored = ValueFile.read(home.resolve("values"));
        cipher = new SecretCipher(new KeyRing(home.resolve("data")), () -> true, this);
    }

    private static void copy(String name, Path target) throws IOException {
        try (InputStream in = SecretFormatTest.class.getResourceAsStream(name)) {
            Files.copy(Objects.requireNonNull(in), target);
        }
    }

    private SecretView open() {
        return cipher.reader(() -> {}).open(new KeyValues(1, stored, List.of()));
    }

    @Test
    void theKeyFileAndThePassphraseOpenStoredValues() {
        SecretView view = open();
        assertEquals(Map.of(MAIL, "pässword"), view.plain().values());
        assertEquals(
                view.keyId(),
                RecoveryEntry.in(view)
                        .orElseThrow()
                        .open("the recovery passphrase")
                        .orElseThrow()
                        .id());
    }

    @Test
    void theCurrentKeyOpensThePreviousOnes() {
        stored.put(
                "secrets.previous",
                "$enc1$13ec88b539796ae9$fZf/NuX05iWxQyoH+SELiInarVs7Lz8zK1LSjZm"
                        + "uXljyjBJGq07c2/2aCtHWA5Xtu7CEjI5GMHu5gpjOwjBPt9O+FmuwNQhLRWF6y"
                        + "tr9+LPktUA0CsVAg821I6AVt1EfF+qtWs1VGjkk8SR7+Et0z7LuUNLl");
        SecretView view = open();
        assertEquals(
                List.of("7d4ac4cbb52bd540", "7a0e3aea581bbb3d"),
                PreviousKeys.in(view, cipher.keyOf(view, false)).stream()
                        .map(SecretsKey::id)
                        .toList());
        assertEquals(Map.of(MAIL, "pässword"), view.plain().values());
    }

    @Test
    void thePreviousKeysFitTheirEntryAfterManyRotations() {
        SecretsKey key = SecretsKey.generate();
        for (int i = 0; i < 25; i++) {
            SecretsKey next = SecretsKey.generate();
            Map<String, String> change =
                    Map.of(SecretEntries.PREVIOUS_KEYS, PreviousKeys.after(open(), key, next));
            KeyValues values = open().stored();
            assertEquals("", values.exceededLimit(values.command(i, change)).toString());
            stored.putAll(change);
            key = next;
        }
        assertEquals(20, PreviousKeys.in(open(), key).size());
    }

    @Test
    void theInputOfARotationKeepsItsFormat() {
        Map.of(
                        "\n\n",
                        new RotationInput(List.of(), "", ""),
                        "n2,n3\n13ec88b539796ae9\n7 600000 ab key",
                        new RotationInput(
                                List.of("n2", "n3"), "13ec88b539796ae9", "7 600000 ab key"))
                .forEach((text, input) -> {
                    assertEquals(text, input.encode());
                    assertEquals(input, RotationInput.decode(text));
                });
    }

    @Test
    void aValueUnderAnotherNameLocksAllSecrets() {
        stored.put(Setting.WEB_HOOK_SECRET.key(), stored.getOrDefault(MAIL, ""));
        SecretView view = open();
        assertEquals(Map.of(SecretEntries.OMITTED, "true"), view.plain().values());
        assertThrows(ManagementException.class, () -> cipher.encrypt(view, Map.of(MAIL, ""), true));
    }

    @Test
    void anUnreadableKeyFileIsReportedAndUsedOnceItIsReadable(@TempDir Path home)
            throws IOException {
        // A directory is unreadable even for root.
        Files.createDirectory(home.resolve(KeyRing.FILE));
        KeyRing ring = new KeyRing(home.resolve("data"));
        SecretsKey _ = ring.current();
        ring.reload();
        assertEquals("KEY_FILE_UNREADABLE", ring.problem().code());

        Path aside = home.resolve(KeyRing.FILE + ".damaged-1");
        Files.delete(aside);
        copy("keys-3", aside);
        assertEquals(Optional.of("pässword"), ring.decrypt(MAIL, stored.getOrDefault(MAIL, "")));
        assertEquals("", ring.problem().toString());
    }

    @Test
    void everySecretSettingIsEncryptedAndNoAccountIs() {
        for (Setting setting : Setting.values()) {
            if (setting.kind() == Setting.Kind.SECRET || setting == Setting.WEB_HOOK) {
                assertTrue(SecretEntries.isSecret(setting.key()), setting.name());
            }
        }
        assertFalse(SecretEntries.isSecret("account.my.secret.name"));
    }

    @Override
    public void findMissing() {
        throw new AssertionError("The key file has the key");
    }

    @Override
    public void distribute(SecretsKey key) {
        throw new AssertionError("The store already names its key");
    }
}
