package io.waystation.management.recovery.backup.cluster;

import io.waystation.internal.store.BackupSettings;
import io.waystation.management.Default;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.recovery.backup.repository.BackupTarget;
import io.waystation.management.recovery.transfer.BackupPassphrase;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;

/**
 * A request to set the backup schedule. {@link BackupTarget} describes the target's components.
 *
 * @param secretKey null to keep the stored one
 * @param passphrase null to keep the stored one, or for the cluster's in a new schedule; empty for
 *     no encryption
 * @param sessionToken null to keep the stored one for the same access key
 * @param intervalMinutes the time between backups; 0 to back up only on request
 * @param timeOfDay the time from which the intervals are counted, as {@code HH:mm}; may be empty
 * @param timeZone the zone of that time, such as {@code Asia/Shanghai}
 * @param keep the number of good backups to keep
 * @param changePassphrase confirms that existing backups still need the previous passphrase
 */
public record ScheduleRequest(
        String location,
        @Default("") String endpoint,
        @Default("") String region,
        @Default("") String accessKey,
        @Nullable String secretKey,
        @Default("") String caCertificate,
        @Nullable String passphrase,
        @Default("") String addressing,
        @Nullable String sessionToken,
        @Default("") String credentialsFile,
        @Default("1440") int intervalMinutes,
        @Default("") String timeOfDay,
        @Default("") String timeZone,
        @Default("7") int keep,
        @Default("false") boolean changePassphrase) {

    /** Validates the request, and fills in the secrets that it omits. */
    Schedule resolve(Optional<Schedule> stored, KeyValueCache shared) {
        String storedPassphrase = stored.map(old -> old.target().passphrase()).orElse("");
        Optional<BackupTarget> sameKey =
                stored.map(Schedule::target)
                        .filter(old -> old.accessKey().equals(accessKey.strip()));
        String storedKey = sameKey.map(BackupTarget::secretKey).orElse("");
        String storedToken = sameKey.map(BackupTarget::sessionToken).orElse("");
        BackupTarget target =
                new BackupTarget(
                        location,
                        endpoint,
                        region,
                        accessKey,
                        Objects.requireNonNullElse(secretKey, storedKey),
                        caCertificate,
                        choosePassphrase(stored, shared),
                        addressing,
                        Objects.requireNonNullElse(sessionToken, storedToken),
                        credentialsFile);
        if (passphrase != null) {
            BackupPassphrase.checkLength(passphrase);
        }
        if (!changePassphrase
                && !storedPassphrase.isEmpty()
                && !storedPassphrase.equals(target.passphrase())) {
            throw Reason.CONFLICT.because(
                    "BACKUP_PASSPHRASE_CHANGE",
                    "Existing backups will still need the previous passphrase, and will no longer"
                            + " be deleted automatically. Keep that passphrase, and confirm the"
                            + " change");
        }
        Schedule schedule = new Schedule(target, intervalMinutes, keep, timeOfDay, timeZone);
        schedule.cadence().validate();
        return schedule;
    }

    private String choosePassphrase(Optional<Schedule> stored, KeyValueCache shared) {
        Optional<String> kept = stored.map(old -> old.target().passphrase());
        if (passphrase == null) {
            return kept.orElseGet(() -> BackupPassphrase.require(shared));
        }
        // The recovery passphrase itself must not be stored.
        String recovery = BackupPassphrase.ofRecovery(shared.current());
        boolean isRecovery =
                !passphrase.isEmpty()
                        && !recovery.isEmpty()
                        && !kept.equals(Optional.of(passphrase))
                        && BackupSettings.derive(passphrase).equals(recovery);
        return isRecovery ? recovery : passphrase;
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "ScheduleRequest[" + location + "]";
    }
}
