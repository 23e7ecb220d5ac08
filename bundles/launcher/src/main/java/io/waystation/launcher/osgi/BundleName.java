package io.waystation.launcher.osgi;

import io.waystation.launcher.home.Causes;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/**
 * The symbolic name in a jar's manifest.
 *
 * @param symbolicName the name; empty if the jar is not a bundle
 * @param error the reason why the jar is not a bundle; null if it is one
 */
record BundleName(String symbolicName, @Nullable String error) {

    static BundleName of(Path file) {
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            String name =
                    manifest == null
                            ? null
                            : manifest.getMainAttributes().getValue("Bundle-SymbolicName");
            return name == null
                    ? new BundleName("", "its manifest has no Bundle-SymbolicName")
                    : new BundleName(name.split(";", 2)[0].strip(), null);
        } catch (IOException e) {
            return new BundleName("", Causes.describe(e));
        }
    }
}
