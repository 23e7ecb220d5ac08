package io.waystation.transport;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.secret.KeyRing;
import io.waystation.internal.transport.ClusterSecret;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Keeps a node's {@link SecretState} outside its data directory. That directory lists only the
 * retired hashes, so that a lost or outdated {@code etc} cannot bring a leaked secret back.
 * Thread-safe.
 */
final class SecretStore {
    private static final String RETIRED = "retired-secrets";

    /** A rotation that waits for no node takes a few seconds. */
    private static final long UNFINISHED_AFTER_NS = TimeUnit.SECONDS.toNanos(30);

    private static final Logger LOG = LoggerFactory.getLogger(SecretStore.class);

    private final @Nullable Path data;
    private volatile SecretState state;
    private volatile long changedNs = System.nanoTime();

    private SecretStore(@Nullable Path data, SecretState state) {
        this.data = data;
        this.state = state;
    }

    static SecretStore inMemory(String secret) {
        return new SecretStore(null, SecretState.of(secret));
    }

    /**
     * Loads the secrets of a cluster node.
     *
     * @param setting the value of {@code cluster.secret}
     * @throws WaystationException {@code FATAL} if the file is unreadable or outdated
     */
    static SecretStore load(Path data, String setting) {
        Path file = file(data);
        try {
            SecretState state =
                    Files.notExists(file)
                            ? SecretState.of(setting)
                            : SecretState.decode(Files.readString(file)).startingWith(setting);
            Path record = data.resolve(RETIRED);
            if (Files.exists(record)
                    && !Collections.disjoint(
                            Files.readAllLines(record, StandardCharsets.ISO_8859_1),
                            state.held().stream().map(SecretState::hash).toList())) {
                throw new IOException("it is missing or older than the last rotation");
            }
            if (!state.current().equals(setting)) {
                LOG.info("The cluster secret was rotated, so {} replaces cluster.secret", file);
            }
            return new SecretStore(data, state);
        } catch (IOException e) {
            throw new WaystationException(
                    WaystationException.Category.FATAL,
                    "Cannot use the cluster secret in %s: %s. Put that file back, or remove it and run 'waystation node rejoin JOIN_TOKEN'. If no other node runs, set the same new cluster.secret on every node instead of rejoining."
                            .formatted(file, e.getMessage()),
                    e);
        }
    }

    /** Prefers an existing file, because {@code etc} may have become writable or read-only. */
    private static Path file(Path data) {
        return Stream.of(
                        data.resolveSibling("etc").resolve(ClusterSecret.FILE),
                        data.resolveSibling(ClusterSecret.FILE))
                .filter(Files::exists)
                .findFirst()
                .orElse(KeyRing.outside(data, ClusterSecret.FILE));
    }

    SecretState state() {
        return state;
    }

    /** See {@link ClusterSecret#advance}. */
    synchronized boolean advance(ClusterSecret.Step step, String secret) {
        Optional<SecretState> next = state.after(step, secret);
        if (next.isPresent() && !next.get().equals(state)) {
            if (data != null) {
                write(data, next.get());
            }
            state = next.get();
            changedNs = System.nanoTime();
            LOG.info("Rotation of the cluster secret: completed step {}", step);
        }
        return next.isPresent();
    }

    private static void write(Path data, SecretState next) {
        List<String> refused = new ArrayList<>(next.retired());
        next.held().forEach(secret -> refused.remove(SecretState.hash(secret)));
        try {
            DurableFiles.replace(
                    file(data),
                    next.encode(),
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rw-------")));
            DurableFiles.replace(data.resolve(RETIRED), String.join("\n", refused));
        } catch (IOException e) {
            throw new WaystationException(
                    WaystationException.Category.ERROR,
                    Text.of("CLUSTER_SECRET_NOT_STORED", "Cannot store the cluster secret: {0}", e),
                    e);
        }
    }

    List<ReplicaAlarm> alarms() {
        return state.held().size() > 1 && System.nanoTime() - changedNs > UNFINISHED_AFTER_NS
                ? List.of(
                        new ReplicaAlarm(
                                "SECRET_ROTATION_UNFINISHED",
                                "",
                                0,
                                "A rotation has not finished, so this node still accepts the"
                                        + " previous cluster secret. Run 'waystation secrets"
                                        + " rotate-cluster-secret'."))
                : List.of();
    }
}
