package io.waystation.internal.store;

/**
 * The extent and size of a backup.
 *
 * @param position the log position at which the backup ends, exclusive
 * @param files the number of files in the backup
 * @param bytes the total size of those files
 */
public record BackupSummary(long position, int files, long bytes) {}
