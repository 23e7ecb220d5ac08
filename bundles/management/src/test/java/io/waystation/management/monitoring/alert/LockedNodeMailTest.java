package io.waystation.management.monitoring.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;

import io.waystation.controller.KeyValues;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.secret.SecretsKey;
import io.waystation.management.ManagementException;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.core.state.Setting;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests which mail settings a node can use while it lacks the key of the stored secrets. */
final class LockedNodeMailTest implements SecretCipher.Peers {
    private final GreenMail relay =
            new GreenMail(
                    new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP)
                            .startTlsEnabled(false));
    private final Map<String, String> settings = new HashMap<>();
    private final Path directory;

    LockedNodeMailTest(@TempDir Path directory) {
        this.directory = directory;
        relay.start();
        settings.put("client-user.shop", "a secret");
        settings.put(Setting.MAIL_TO.key(), "ops@example.org");
        settings.put(Setting.MAIL_SERVER.key(), "smtp://127.0.0.1:" + relay.getSmtp().getPort());
    }

    @AfterEach
    void close() {
        relay.stop();
    }

    @Test
    void aRelayWithoutALoginGetsTheMail() throws Exception {
        SecretView view = locked();
        assertEquals(List.of(), send(view));
        assertTrue(relay.waitForIncomingEmail(1));
        assertEquals("locked", relay.getReceivedMessages()[0].getSubject());
        assertEquals(0, SecretCipher.countPlaintext(view.stored()));
    }

    @Test
    void noLoginIsAttemptedWithoutThePassword() throws Exception {
        settings.put(Setting.MAIL_USER.key(), "ops");
        settings.put(Setting.MAIL_PASSWORD.key(), "hidden");
        assertWaitsForTheKey(locked());
    }

    @Test
    void anAddressWithAPasswordFromAnEarlierReleaseIsEncrypted() throws Exception {
        settings.computeIfPresent(
                Setting.MAIL_SERVER.key(), (_, url) -> url.replace("//", "//ops:hidden@"));
        assertWaitsForTheKey(locked());
    }

    private static void assertWaitsForTheKey(SecretView view) {
        assertFalse(view.stored().values().toString().contains("hidden"));
        String error = assertThrows(ManagementException.class, () -> send(view)).getMessage();
        assertTrue(String.valueOf(error).contains("cannot decrypt the mail settings"), error);
    }

    private static List<String> send(SecretView view) {
        return AlarmReceiver.TYPES.getLast().in(view).orElseThrow().send(Map.of("text", "locked"));
    }

    /** Stores the settings under one node's key, and reads them on a node that has none. */
    private SecretView locked() throws IOException {
        Map<String, String> stored = cipher("a").encrypt(SecretView.EMPTY, settings, false);
        SecretView view = cipher("b").reader(() -> {}).open(new KeyValues(1, stored, List.of()));
        assertTrue(view.isLocked());
        return view;
    }

    private SecretCipher cipher(String node) throws IOException {
        Path data = Files.createDirectories(directory.resolve(node).resolve("data"));
        return new SecretCipher(new KeyRing(data), () -> true, this);
    }

    @Override
    public void findMissing() {}

    @Override
    public void distribute(SecretsKey key) {
        throw new AssertionError("The store is not shared");
    }
}
