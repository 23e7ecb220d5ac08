package io.waystation.management.plugin;

/**
 * A bundle that somebody has dropped in.
 *
 * @param id the container's number of it
 * @param state {@code ACTIVE}, {@code RESOLVED} and so on, as OSGi says it
 * @param sha256 of its file, hexadecimal; empty when the file cannot be read
 * @param isRemovable false for what comes with the installation
 */
public record Plugin(
        long id,
        String symbolicName,
        String version,
        String state,
        String file,
        String sha256,
        boolean isRemovable) {}
