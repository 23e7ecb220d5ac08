package io.waystation.broker.node;

/**
 * The node's settings for backups, the scrub and the choice of mirrored groups; DS turns {@code _}
 * into {@code .}.
 */
public @interface ProtectionSettings {
    int backup_dutyPercent();

    int scrub_intervalHours();

    long scrub_bytesPerSecond();

    /** Empty for all groups. */
    String[] dr_groups();
}
