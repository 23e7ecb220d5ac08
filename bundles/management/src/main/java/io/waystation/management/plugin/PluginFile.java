package io.waystation.management.plugin;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.jar.Attributes;
import java.util.jar.JarInputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/**
 * The manifest data of an uploaded plugin jar, read before it is installed.
 *
 * @param symbolicName the bundle's symbolic name
 * @param sha256 the file's hash in hexadecimal, for comparison with the one that its vendor
 *     publishes
 */
public record PluginFile(String symbolicName, String version, String imports, String sha256) {

    /** Maximum size of a plugin jar. */
    public static final int BYTES_MAX = 64 << 20;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,200}");

    /**
     * Reads a jar's manifest.
     *
     * @throws ManagementException INVALID if the jar is not an OSGi bundle
     */
    public static PluginFile read(byte[] jar) {
        if (jar.length > BYTES_MAX) {
            throw new ManagementException(Reason.INVALID, "A plugin must not exceed 64 MiB");
        }
        Attributes manifest = manifest(jar).getMainAttributes();
        String declared = manifest.getValue("Bundle-SymbolicName");
        if (declared == null) {
            throw Rejection.NOT_A_BUNDLE.exception();
        }
        String name = declared.split(";", -1)[0].strip();
        if (!NAME.matcher(name).matches() || manifest.getValue("Fragment-Host") != null) {
            throw new ManagementException(Reason.INVALID, "The bundle is not a plugin: " + name);
        }
        return new PluginFile(
                name,
                text(manifest.getValue("Bundle-Version")),
                text(manifest.getValue("Import-Package")),
                sha256(jar));
    }

    private static Manifest manifest(byte[] jar) {
        try (JarInputStream in = new JarInputStream(new ByteArrayInputStream(jar))) {
            Manifest manifest = in.getManifest();
            if (manifest == null) {
                throw Rejection.NOT_A_JAR.exception();
            }
            return manifest;
        } catch (IOException e) {
            throw new ManagementException(
                    Reason.INVALID, "The file cannot be read: " + e.getMessage(), e);
        }
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }

    public static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
