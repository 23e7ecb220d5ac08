package io.waystation.management.recovery.backup.repository;

import io.waystation.internal.store.BackupArchive;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.BackupSource;
import io.waystation.internal.store.StoredBackup;
import io.waystation.management.ManagementException;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.outbound.OutboundRequest;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A backup in a target, chosen as by a running node. The launcher loads this class by name, outside
 * the container. Not thread-safe.
 */
public final class OfflineSource implements BackupSource {
    private final BackupCatalog catalog;
    private final String backup;
    private final long untilMs;
    private @Nullable BackupChoice choice;

    /**
     * Opens a target without contacting it. {@link BackupChoice#of} describes the choice.
     *
     * @param target the components of a {@link BackupTarget} by name, and {@code proxy}, {@code
     *     proxyUser} and {@code proxyPassword}
     */
    public OfflineSource(
            Map<String, String> target, String backup, long untilMs, BackupArchive archive) {
        this.backup = backup;
        this.untilMs = untilMs;
        catalog = translating(() -> new BackupCatalog(parse(target), proxy(target), archive));
    }

    private static BackupTarget parse(Map<String, String> target) {
        return new BackupTarget(
                target.getOrDefault("location", ""),
                target.getOrDefault("endpoint", ""),
                target.getOrDefault("region", ""),
                target.getOrDefault("accessKey", ""),
                target.getOrDefault("secretKey", ""),
                target.getOrDefault("caCertificate", ""),
                target.getOrDefault("passphrase", ""),
                target.getOrDefault("addressing", ""),
                target.getOrDefault("sessionToken", ""),
                target.getOrDefault("credentialsFile", ""));
    }

    private static Outbound proxy(Map<String, String> target) {
        return new OutboundRequest(
                        target.getOrDefault("proxy", ""),
                        target.getOrDefault("proxyUser", ""),
                        target.getOrDefault("proxyPassword", ""),
                        "",
                        "")
                .resolve(Outbound.NONE);
    }

    @Override
    public List<String> available() {
        return translating(() -> BackupChoice.requireAny(catalog.list())).stream()
                .map(AvailableBackup::id)
                .toList();
    }

    private BackupChoice choice() {
        if (choice == null) {
            choice = translating(() -> catalog.choose(backup, untilMs));
        }
        return choice;
    }

    @Override
    public String id() {
        return choice().backup().id();
    }

    @Override
    public List<BackupOrigin> groups() {
        return translating(() -> catalog.groups(id())).stream().map(StoredBackup::origin).toList();
    }

    @Override
    public List<String> warnings() {
        return Stream.concat(choice().backup().warnings().stream(), choice().notes().stream())
                .map(Text::toString)
                .toList();
    }

    @Override
    public Optional<BackupSettings> settings() {
        return Optional.of(translating(() -> catalog.settings(id())))
                .filter(saved -> !saved.equals(BackupCatalog.NO_SETTINGS));
    }

    @Override
    public void fetchAttachments(Path file) throws IOException {
        try {
            catalog.fetchAttachments(id(), file);
        } catch (ManagementException e) {
            throw new WaystationException(WaystationException.Category.ERROR, e.getMessage(), e);
        }
    }

    @Override
    public Path fetch(GroupName group, Path scratch) {
        return download(id(), group, scratch);
    }

    @Override
    public Optional<Path> fetchBase(GroupName group, Path scratch) {
        return choice().base(group.value()).map(base -> download(base.id(), group, scratch));
    }

    private Path download(String id, GroupName group, Path scratch) {
        return translating(() -> catalog.fetch(id, group.value(), scratch, (_, _) -> {}));
    }

    private static <T> T translating(Supplier<T> work) {
        try {
            return work.get();
        } catch (ManagementException e) {
            throw new WaystationException(WaystationException.Category.ERROR, e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        catalog.close();
    }
}
