package io.waystation.internal.cluster;

import io.waystation.spi.Check;
import io.waystation.spi.text.Text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarInputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/**
 * Decides whether a plugin can run on this release, without loading it
 * (docs/design/plugins.md#compatibility). Immutable.
 *
 * @param exports the packages that the release and the other plugins export
 */
public record PluginCompatibility(List<PackageClause> exports) {
    private static final int CLASS_BYTES_MAX = 4 << 20;

    /** The client's signatures contain types of {@code wire}. */
    private static final Pattern INTERNAL =
            Pattern.compile("io\\.waystation\\.(?!(spi|client|wire)\\b).*");

    private static final Pattern SPI_CLASS = Pattern.compile("io/waystation/spi/[\\w/$]+");

    public PluginCompatibility {
        exports = List.copyOf(exports);
    }

    /**
     * Returns why a plugin cannot run; empty if no reason is known.
     *
     * @param isShipped whether the jar replaces one of the release, and so may use its internals
     */
    public List<Text> problems(byte[] jar, boolean isShipped) throws IOException {
        try (JarInputStream in = new JarInputStream(new ByteArrayInputStream(jar), false)) {
            Manifest manifest = in.getManifest();
            Attributes headers = manifest == null ? new Attributes() : manifest.getMainAttributes();
            List<PackageClause> own = PackageClause.parse(headers.getValue("Export-Package"));
            List<Text> problems = new ArrayList<>();
            Set<String> resolved = new HashSet<>();
            for (PackageClause wanted : PackageClause.parse(headers.getValue("Import-Package"))) {
                if (!wanted.isOptional()
                        && !wanted.name().startsWith("java.")
                        && own.stream().noneMatch(each -> each.name().equals(wanted.name()))) {
                    problem(wanted, isShipped)
                            .ifPresentOrElse(problems::add, () -> resolved.add(wanted.name()));
                }
            }
            missingClasses(in, resolved).forEach(name -> problems.add(missingClass(name)));
            return problems;
        }
    }

    private Optional<Text> problem(PackageClause wanted, boolean isShipped) {
        List<PackageClause> offers =
                exports.stream().filter(each -> each.name().equals(wanted.name())).toList();
        if (offers.isEmpty()) {
            return Optional.of(missingPackage(wanted.name()));
        }
        if (!isShipped && INTERNAL.matcher(wanted.name()).matches()) {
            return Optional.of(
                    Text.of(
                            "PLUGIN_PACKAGE_INTERNAL",
                            "The plugin imports the package {0}, which is internal. Use the"
                                    + " packages of io.waystation.spi",
                            wanted.name()));
        }
        return offers.stream().anyMatch(wanted::accepts)
                ? Optional.empty()
                : Optional.of(
                        Text.of(
                                "PLUGIN_PACKAGE_VERSION",
                                "The plugin requires version {1} of the package {0}, but this"
                                        + " release has {2}",
                                wanted.name(),
                                wanted.version(),
                                offers.getFirst().version()));
    }

    /** Returns the problem of an import that no bundle satisfies. */
    public static Text missingPackage(String name) {
        return Text.of(
                "PLUGIN_PACKAGE_MISSING",
                "The plugin imports the package {0}, which the node lacks in the required version",
                name);
    }

    private static Text missingClass(String name) {
        return Text.of(
                "PLUGIN_CLASS_MISSING",
                "The plugin uses the class {0}, which this release lacks",
                name);
    }

    /** Returns the SPI's classes in the given packages that the jar names and the SPI lacks. */
    private static List<String> missingClasses(JarInputStream jar, Set<String> packages)
            throws IOException {
        Set<String> named = new TreeSet<>();
        for (JarEntry entry = jar.getNextJarEntry(); entry != null; entry = jar.getNextJarEntry()) {
            if (entry.getName().endsWith(".class")) {
                // The constant pool has the names as text, and no name character follows one.
                String text =
                        new String(jar.readNBytes(CLASS_BYTES_MAX), StandardCharsets.ISO_8859_1);
                SPI_CLASS.matcher(text).results().forEach(name -> named.add(name.group()));
            }
        }
        return named.stream()
                .map(path -> path.replace('/', '.'))
                .filter(PluginCompatibility::isMissing)
                .filter(name -> packages.contains(name.substring(0, name.lastIndexOf('.'))))
                .filter(name -> name.indexOf('$') < 0 || !isMissing(name.split("\\$", -1)[0]))
                .toList();
    }

    private static boolean isMissing(String className) {
        return Check.class.getResource("/" + className.replace('.', '/') + ".class") == null;
    }
}
