package io.waystation.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

final class PluginCompatibilityTest {
    private static final String PROTOCOL = "io.waystation.spi.protocol";
    private static final PluginCompatibility RELEASE =
            new PluginCompatibility(
                    PackageClause.parse(
                            "a;b;uses:=\"x,y\";version=\"1.10.0.Final\",io.waystation.wire,"
                                    + "io.waystation.internal.tls,io.waystation.spill,"
                                    + PROTOCOL));

    /** Returns a plugin whose one class has a field of each given type. */
    private static byte[] jar(String imports, String... types) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Import-Package", imports);
        manifest.getMainAttributes().putValue("Export-Package", "own");
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes, manifest)) {
            jar.putNextEntry(new JarEntry("own/A.class"));
            jar.write(
                    ClassFile.of()
                            .build(
                                    ClassDesc.of("own.A"),
                                    type -> {
                                        for (String each : types) {
                                            type.withField("field", ClassDesc.of(each), 0);
                                        }
                                    }));
        }
        return bytes.toByteArray();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a;version="[1.9,2)", b;version=1.10 |
                    a;version="[1.10,1.10]"             |
                    own, java.net, io.waystation.wire   |
                    c;resolution:=optional              |
                    a;c                                 | PLUGIN_PACKAGE_MISSING
                    io.waystation.spi.store             | PLUGIN_PACKAGE_MISSING
                    a;version="[1,1.10)"                | PLUGIN_PACKAGE_VERSION
                    a;version="(1.10,2)"                | PLUGIN_PACKAGE_VERSION
                    b;version=2                         | PLUGIN_PACKAGE_VERSION
                    b;version="[x"                      | PLUGIN_PACKAGE_VERSION
                    io.waystation.internal.tls          | PLUGIN_PACKAGE_INTERNAL
                    io.waystation.spill                 | PLUGIN_PACKAGE_INTERNAL
                    """)
    void judgesEachImport(String imports, String code) throws IOException {
        assertEquals(
                code == null ? List.of() : List.of(code),
                RELEASE.problems(jar(imports), false).stream().map(Text::code).toList());
    }

    @Test
    void aShippedBundleMayUseInternals() throws IOException {
        assertEquals(List.of(), RELEASE.problems(jar("io.waystation.internal.tls"), true));
    }

    @Test
    void findsAClassThatAnExportedPackageNoLongerHas() throws IOException {
        byte[] plugin =
                jar(
                        PROTOCOL,
                        PROTOCOL + ".ProtocolException$Reason",
                        PROTOCOL + ".Gone",
                        PROTOCOL + ".Gone$Reason",
                        "io.waystation.spi.embedded.Copy");
        assertEquals(
                "[The plugin uses the class " + PROTOCOL + ".Gone, which this release lacks]",
                RELEASE.problems(plugin, false).toString());
    }
}
