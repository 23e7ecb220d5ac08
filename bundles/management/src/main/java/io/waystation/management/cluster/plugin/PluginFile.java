package io.waystation.management.cluster.plugin;

import io.waystation.internal.cluster.PackageClause;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.state.Sha256;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Version;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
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

    private static final int VERSION_CHARS_MAX = 100;
    private static final String ZIP_END_SIGNATURE = "PK\5\6";

    /** The size of a ZIP file's last record, with the longest possible comment. */
    private static final int ZIP_END_BYTES_MAX = 22 + 0xFFFF;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{1,200}");

    /**
     * Reads a jar's manifest.
     *
     * @throws ManagementException INVALID if the jar is not an OSGi bundle
     */
    public static PluginFile read(byte[] jar) {
        if (jar.length > BYTES_MAX) {
            throw Reason.INVALID.because("PLUGIN_SIZE", "A plugin must not exceed 64 MiB");
        }
        Attributes manifest = manifest(jar).getMainAttributes();
        String declared = manifest.getValue("Bundle-SymbolicName");
        if (declared == null) {
            throw Rejection.NOT_A_BUNDLE.exception();
        }
        String name = declared.split(";", -1)[0].strip();
        if (!NAME.matcher(name).matches() || manifest.getValue("Fragment-Host") != null) {
            throw Reason.INVALID.because("NOT_A_PLUGIN", "The bundle is not a plugin: {0}", name);
        }
        if (!hasDirectory(jar)) {
            throw Reason.INVALID.because(
                    "PLUGIN_JAR_INCOMPLETE", "The JAR is incomplete. Build or download it again");
        }
        return new PluginFile(
                name,
                version(text(manifest.getValue("Bundle-Version"))),
                text(manifest.getValue("Import-Package")),
                Sha256.hex(jar));
    }

    /**
     * Returns the names of the imported packages, without attributes and without {@code java.*}.
     */
    public List<String> importedPackages() {
        return PackageClause.parse(imports).stream()
                .map(PackageClause::name)
                .filter(name -> !name.startsWith("java."))
                .toList();
    }

    private static String version(String text) {
        try {
            Version _ = Version.parseVersion(text);
        } catch (IllegalArgumentException e) {
            throw invalidVersion();
        }
        if (text.length() > VERSION_CHARS_MAX) {
            throw invalidVersion();
        }
        return text;
    }

    private static ManagementException invalidVersion() {
        return Reason.INVALID.because(
                "PLUGIN_VERSION",
                "The Bundle-Version must be like 1.2.3 or 1.2.3.beta, and have at most 100"
                        + " characters");
    }

    /** Returns whether the file ends with a ZIP directory, which a truncated copy lacks. */
    private static boolean hasDirectory(byte[] jar) {
        int from = Math.max(0, jar.length - ZIP_END_BYTES_MAX);
        return new String(jar, from, jar.length - from, StandardCharsets.ISO_8859_1)
                .contains(ZIP_END_SIGNATURE);
    }

    private static Manifest manifest(byte[] jar) {
        try (JarInputStream in = new JarInputStream(new ByteArrayInputStream(jar))) {
            Manifest manifest = in.getManifest();
            if (manifest == null) {
                throw Rejection.NOT_A_JAR.exception();
            }
            return manifest;
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    static ManagementException unreadable(IOException cause) {
        return Reason.INVALID
                .because("PLUGIN_UNREADABLE", "The file cannot be read: {0}", Text.of(cause))
                .causedBy(cause);
    }

    private static String text(@Nullable String value) {
        return value == null ? "" : value;
    }
}
