package io.waystation.spi.store;

/**
 * The content of a backup.
 *
 * @param position the exclusive end position in the log
 * @param files the file count
 * @param bytes their total size
 */
public record BackupSummary(long position, int files, long bytes) {}
