package io.waystation.launcher.osgi;

import io.waystation.internal.cluster.PackageClause;
import io.waystation.launcher.home.Build;
import io.waystation.launcher.home.Installation;

import org.osgi.framework.Constants;

import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** Reads what an installation offers to plugins, without starting a framework. Stateless. */
public final class ReleaseBundles {

    private ReleaseBundles() {}

    /** Returns the packages that a node with the plugins in a directory would export. */
    public static List<PackageClause> exports(Installation installation, Path plugins) {
        List<PackageClause> all =
                new ArrayList<>(
                        PackageClause.parse(FrameworkProperties.systemPackages(Build.read())));
        ModuleLayer.boot().modules().stream()
                .flatMap(module -> module.getDescriptor().exports().stream())
                .filter(export -> !export.isQualified())
                .map(ModuleDescriptor.Exports::source)
                .forEach(name -> all.addAll(PackageClause.parse(name)));
        List<Path> jars = new ArrayList<>();
        jars(installation.root().resolve("lib")).stream()
                .filter(jar -> BundleName.of(jar).symbolicName().endsWith(".felix.framework"))
                .forEach(jars::add);
        BundleFiles.find(installation.bundles()).forEach(file -> jars.add(file.jar()));
        jars.addAll(jars(installation.plugins()));
        jars.addAll(jars(plugins));
        jars.forEach(jar -> all.addAll(exportsOf(jar)));
        return all;
    }

    /** Returns whether a plugin with this name is one of the installation's optional plugins. */
    public static boolean isOptional(Installation installation, String name) {
        return jars(installation.optionalPlugins()).stream()
                .anyMatch(jar -> BundleName.of(jar).symbolicName().equals(name));
    }

    /** Returns the jars in a directory, which need not exist. */
    public static List<Path> jars(Path directory) {
        return Files.isDirectory(directory) ? Replacements.jars(directory) : List.of();
    }

    private static List<PackageClause> exportsOf(Path file) {
        try (JarFile jar = new JarFile(file.toFile())) {
            Manifest manifest = jar.getManifest();
            return manifest == null
                    ? List.of()
                    : PackageClause.parse(
                            manifest.getMainAttributes().getValue(Constants.EXPORT_PACKAGE));
        } catch (IOException notABundle) {
            return List.of();
        }
    }
}
