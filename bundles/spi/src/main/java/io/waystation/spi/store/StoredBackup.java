package io.waystation.spi.store;

import java.nio.file.Path;

/** A backup and its directory. */
public record StoredBackup(Path folder, BackupOrigin origin, BackupSummary summary) {}
