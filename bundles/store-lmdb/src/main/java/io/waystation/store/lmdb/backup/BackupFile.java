package io.waystation.store.lmdb.backup;

/**
 * A file listed in a backup's manifest.
 *
 * @param path the path relative to the backup's directory, separated by {@code /}
 * @param sha256 the file's SHA-256 hash in hexadecimal
 */
record BackupFile(String path, long bytes, String sha256) {}
