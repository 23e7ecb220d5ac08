package io.waystation.broker.node;

/**
 * The node's settings for the scrub and the choice of mirrored groups; DS turns {@code _} into
 * {@code .}.
 */
public @interface ProtectionSettings {
    int scrub_intervalHours();

    long scrub_bytesPerSecond();

    /** Empty for all groups. */
    String[] dr_groups();
}
