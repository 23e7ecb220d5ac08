package io.waystation.launcher.cli.lifecycle.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.Home;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.UUID;

/**
 * Does what the wizard proposes for a node on a network: enforces TLS, and requires keys. Each step
 * is idempotent. A joining node needs neither, because it adopts what its cluster has chosen.
 *
 * @param opens whether the set-up is about to make the node listen beyond loopback
 */
record NodeProtection(Home home, ApiClient client, Map<String, String> answers, boolean opens) {
    private static final String PATH = "/node-setup/access";
    private static final String ACCESS_KEY = "application";

    /** Creates the steps, given the settings that the set-up changes, if any. */
    static NodeProtection of(
            Home home, ApiClient client, Map<String, String> answers, @Nullable JsonNode changes) {
        boolean opens =
                changes != null
                        && changes.has("bind.address")
                        && ClientAccess.isExposed(changes.path("bind.address").asText());
        return new NodeProtection(home, client, answers, opens);
    }

    /** A set-up that changes nothing may be repeated before an upgrade has restarted the node. */
    private JsonNode state() {
        try {
            return client.get(PATH);
        } catch (ApiException e) {
            if (e.isNotFound() && !opens) {
                return MissingNode.getInstance();
            }
            throw e;
        }
    }

    /** Returns whether the node listens only on loopback until the set-up restarts it. */
    boolean leavesLoopback() {
        return opens && !state().path("exposed").asBoolean();
    }

    private boolean isDue(JsonNode state) {
        return state.path("due").asBoolean() || (opens && !state.path("exposed").asBoolean());
    }

    /**
     * On a network, call it before keys or anonymous access are chosen, which ends the first
     * set-up.
     */
    void setTlsMode() throws IOException {
        JsonNode state = state();
        String current = client.get("/tls").path("mode").asText();
        boolean isChosen =
                !current.equals(TlsPolicy.DISABLED.label())
                        || SettingsFile.values(home.settings()).containsKey(SetupAnswers.TLS_MODE);
        String desired =
                answers.getOrDefault(
                        SetupAnswers.TLS_MODE,
                        isDue(state) && !isChosen ? TlsPolicy.ENFORCING.label() : current);
        if (desired.equals(current)) {
            return;
        }
        // A container repeats its set-up at each start, which must not undo an operator's mode.
        boolean isFirstOnLoopback =
                !state.path("exposed").asBoolean()
                        && state.path("accessControl").asText().isEmpty();
        if (isDue(state) || isFirstOnLoopback) {
            JsonNode _ = client.put("/tls/mode", Map.of("mode", desired));
            System.out.println(
                    "TLS is " + desired + ". Clients trust the output of 'waystation tls ca'.");
        } else {
            System.out.println(
                    "The cluster was set up before; tls.mode was not used. See 'waystation tls"
                            + " mode'.");
        }
    }

    /** Call it after the first account, which may bring keys of the operator's own. */
    void chooseAccess() throws IOException {
        JsonNode state = state();
        String stored = state.path("accessControl").asText();
        boolean isRequested = Boolean.parseBoolean(answers.get(SetupAnswers.ANONYMOUS));
        boolean isAnonymous = isRequested || state.path("anonymous").asBoolean();
        if (stored.equals("on") && isAnonymous) {
            System.out.println(
                    "Access control is on; access.anonymous was not used. See 'waystation"
                            + " client-user access-control'.");
        } else if (stored.isEmpty() && isAnonymous && (isRequested || isDue(state))) {
            JsonNode _ = client.post(PATH, Map.of("anonymous", true));
            System.out.println(
                    "Anyone who can reach the cluster may send, receive and administer.");
        } else if (stored.isEmpty() && isDue(state)) {
            requireKeys();
        }
    }

    /** The keys are written first, so that no failure loses them, and never into a log. */
    private void requireKeys() throws IOException {
        Path file = home.root().resolve(ACCESS_KEY + ".keys");
        if (Files.notExists(file)) {
            DurableFiles.replace(
                    file,
                    new Credentials(ACCESS_KEY, UUID.randomUUID().toString())
                            .text()
                            .getBytes(StandardCharsets.UTF_8),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
        }
        String secretKey = Credentials.read(file).secretKey();
        if (client.post(PATH, Map.of("secretKey", secretKey)).path("valid").asBoolean()) {
            System.out.println("Clients need keys. The first ones are in " + file + ".");
        } else {
            Files.delete(file);
            System.out.println("Clients need the keys of an existing client user.");
        }
    }
}
