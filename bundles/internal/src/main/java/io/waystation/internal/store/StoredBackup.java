package io.waystation.internal.store;

import java.nio.file.Path;

/** A backup and its directory. */
public record StoredBackup(Path folder, BackupOrigin origin, BackupSummary summary) {}
