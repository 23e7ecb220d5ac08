package io.waystation.management.security.secrets;

import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.Rejection;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads from a node's disk which of its files still depend on a replaced key. Stateless. */
final class KeyUse {
    /** Takes the id of the cluster's key, and returns one such file, or an empty string. */
    static final NodeCall<String, String> OUTDATED_FILE =
            new NodeCall<>(
                            "secrets.outdatedFile",
                            String.class,
                            String.class,
                            Duration.ofSeconds(10))
                    .readOnly();

    private static final List<String> FILES =
            List.of(
                    "metadata",
                    "metadata.spare",
                    SiteConfigurations.FILE,
                    "tls/cluster.properties",
                    "tls/cluster.properties.copy",
                    "tls/node.pem");
    private static final Pattern KEY_ID = Pattern.compile("\\$enc1\\$(\\p{XDigit}+)\\$");

    private KeyUse() {}

    static void serve(NodeCalls calls, Path data, KeyRing ring) {
        calls.serve(
                OUTDATED_FILE,
                current -> {
                    ring.reload();
                    // What was encrypted with a lost key cannot be encrypted again.
                    Predicate<String> isReplaced =
                            id -> !id.equals(current) && ring.find(id).isPresent();
                    return FILES.stream()
                            .filter(name -> keyIds(data.resolve(name)).anyMatch(isReplaced))
                            .findFirst()
                            .orElse("");
                });
    }

    private static Stream<String> keyIds(Path file) {
        try {
            return KEY_ID.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                    .results()
                    .map(match -> match.group(1));
        } catch (NoSuchFileException _) {
            return Stream.empty();
        } catch (IOException e) {
            throw Rejection.FILE_UNREADABLE.exception(file, e).causedBy(e);
        }
    }
}
