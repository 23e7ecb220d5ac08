package io.waystation.management.recovery.site;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.rpc.TokenCipher;
import io.waystation.management.core.state.LocalSettings;
import io.waystation.management.core.state.SecretFile;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes the settings and the key of a disaster-recovery link on this node, for its next start.
 * Thread-safe.
 */
public record LinkSetup(LocalSettings settings, Path data) {
    static final NodeCall<String, Description> DESCRIBE =
            new NodeCall<>("dr.describe", String.class, Description.class);
    static final NodeCall<Assignment, Description> CONFIGURE =
            new NodeCall<>("dr.configure", Assignment.class, Description.class);
    static final NodeCall<String, String> PUBLIC_KEY =
            new NodeCall<>("dr.publicKey", String.class, String.class);
    static final String WITNESS = "witness";

    private static final String KEY_STORE = "etc/dr-link.p12";
    private static final String PASSWORD_FILE = "etc/dr-link.password";

    /**
     * A node's link settings.
     *
     * @param site the node's site; empty if it has never been paired
     * @param address the {@code host:port} of its link port
     */
    public record Description(String cluster, String site, String address) {}

    /**
     * A request that assigns a node to a disaster-recovery site. It carries the encrypted pairing
     * token.
     */
    record Assignment(String site, TokenCipher.Sealed token) {}

    /**
     * Registers the request handlers with which another node can configure this one while it pairs
     * two sites.
     */
    public void serve(NodeCalls calls) {
        calls.serve(DESCRIBE, _ -> describe());
        TokenCipher cipher = new TokenCipher();
        calls.serve(PUBLIC_KEY, _ -> cipher.publicKey());
        calls.serve(CONFIGURE, assignment -> configure(assignment, cipher));
    }

    private Description describe() {
        Map<String, String> all = settings.read();
        String advertised = all.getOrDefault("advertised.address", "");
        return new Description(
                all.getOrDefault("cluster.name", ""),
                all.getOrDefault("dr.site", ""),
                (advertised.isEmpty() ? all.get("bind.address") : advertised)
                        + ":"
                        + all.get("dr.port"));
    }

    private synchronized Description configure(Assignment assignment, TokenCipher cipher) {
        PairingToken token = PairingToken.parse(cipher.open(assignment.token));
        Map<String, String> changes =
                new TreeMap<>(
                        Map.of(
                                "dr.site",
                                assignment.site,
                                "dr.tls.keystore",
                                KEY_STORE,
                                "dr.tls.passwordFile",
                                PASSWORD_FILE));
        if (!assignment.site.equals(WITNESS)) {
            changes.put("dr.primary", token.primary());
            changes.put("dr.nodes", String.join(",", token.nodes()));
            changes.put("dr.groups", String.join(",", token.groups()));
            changes.put("dr.witness", token.witness());
        }
        try {
            // Write the settings before the link's key, so that an existing key is left untouched
            // if the settings are invalid.
            Map<String, String> _ = settings.change(changes);
            String password = SecretFile.random();
            SecretFile.write(data.resolveSibling(PASSWORD_FILE), password + "\n");
            DurableFiles.replace(
                    data.resolveSibling(KEY_STORE),
                    TlsIdentity.parse(token.key()).pkcs12("dr-link", password),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            return describe();
        } catch (IllegalArgumentException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        } catch (IOException | UncheckedIOException e) {
            throw Reason.FAILED
                    .because(
                            "LINK_SETTINGS_NOT_WRITTEN",
                            "Cannot write the link's settings and key: {0}",
                            e)
                    .causedBy(e);
        }
    }
}
