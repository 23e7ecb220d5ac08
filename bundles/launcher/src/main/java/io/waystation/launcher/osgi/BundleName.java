package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Causes;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Version;

import java.io.IOException;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * The symbolic name and version in a jar's manifest.
 *
 * @param symbolicName the name; empty if the jar is not a bundle
 * @param error the reason why the jar is not a bundle; null if it is one
 */
record BundleName(String symbolicName, Version version, @Nullable String error) {

    static BundleName of(Path file) {
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            Attributes headers = manifest == null ? new Attributes() : manifest.getMainAttributes();
            String name = headers.getValue("Bundle-SymbolicName");
            Version version = Version.parseVersion(headers.getValue("Bundle-Version"));
            return name == null
                    ? new BundleName("", version, "its manifest has no Bundle-SymbolicName")
                    : new BundleName(name.split(";", 2)[0].strip(), version, null);
        } catch (IOException | IllegalArgumentException e) {
            return new BundleName("", Version.emptyVersion, Causes.describe(e));
        }
    }
}
