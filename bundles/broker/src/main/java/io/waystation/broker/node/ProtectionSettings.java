package io.waystation.broker.node;

/**
 * The node's settings for backups, scrubbing and the selection of mirrored groups. OSGi Declarative
 * Services derives each settings key from a method name by replacing {@code _} with {@code .}.
 */
public @interface ProtectionSettings {
    int backup_dutyPercent();

    int scrub_intervalHours();

    long scrub_bytesPerSecond();
}
