package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Builds projects outside the checkout from the archive's SDK and Maven repository. */
@Tag("full")
@Tag("packages")
final class SdkTest {
    private static final Path SDK = SignedPackages.TREE.resolve("sdk");
    private static final String REPOSITORY =
            SignedPackages.TREE.resolve("maven").toUri().toString();
    private static final String STRATEGY = "io/waystation/spi/replication/ReplicationStrategy";

    @BeforeAll
    static void buildPackages() throws Exception {
        SignedPackages.build();
    }

    @Test
    void hasTheSpiWithItsJavadoc() throws IOException {
        try (JarFile spi = new JarFile(SDK.resolve("waystation-spi.jar").toFile())) {
            assertTrue(spi.stream().anyMatch(entry -> entry.getName().equals(STRATEGY + ".class")));
            assertEquals(
                    List.of(),
                    spi.stream()
                            .map(JarEntry::getName)
                            .filter(name ->
                                    name.endsWith(".class")
                                            && !name.startsWith("io/waystation/spi/"))
                            .toList());
        }
        assertTrue(read("javadoc/" + STRATEGY + ".html").contains("membersMax"));
        assertTrue(read("javadoc/index.html").contains("io.waystation.spi.protocol"));
    }

    @Test
    void hasTheWholeSampleProjectForThatVersionOfTheSpi() throws Exception {
        assertEquals(
                "",
                Shell.HOST.run(
                        "diff -r -x target plugins/sample-strategy"
                                + " installer/target/waystation/sdk/sample-strategy"));
        String version = builtVersion();
        assertTrue(
                read("sample-strategy/pom.xml").contains("<waystation.version>" + version + "<"),
                version);
    }

    @Test
    void theSamplePluginBuilds(@TempDir Path project) throws Exception {
        Shell.HOST.run("cp -r \"$1/.\" \"$2\"", SDK.resolve("sample-strategy"), project);
        maven(project, "package -Dwaystation.repository=" + REPOSITORY);
        assertTrue(Files.exists(project.resolve("target/sample-strategy-1.0.0.jar")));
    }

    @Test
    void anApplicationBuildsAsTheManualDescribes(@TempDir Path project) throws Exception {
        Path template = Locations.root().resolve("tests/system/src/test/resources/sdk-application");
        String manual =
                read("../docs/tasks/clients.md")
                        .replaceAll("(?s).*(<repositories>.*?)```.*", "$1")
                        .replace("file:///usr/lib/waystation/maven", REPOSITORY)
                        // The manual names the latest release, which a snapshot is not.
                        .replaceAll("<version>.*?<", "<version>" + builtVersion() + "<");
        Files.writeString(
                project.resolve("pom.xml"),
                Files.readString(template.resolve("pom.template"))
                        .replace("<!-- manual -->", manual));
        Files.copy(
                template.resolve("Application.java.txt"),
                Files.createDirectories(project.resolve("src/main/java"))
                        .resolve("Application.java"));
        maven(project, "org.apache.maven.plugins:maven-compiler-plugin:3.16.0:compile");
        assertTrue(Files.exists(project.resolve("target/classes/Application.class")));
    }

    @Test
    void everyLibraryOfTheBomHasSourcesAndJavadoc() throws Exception {
        assertEquals(
                "9",
                Shell.HOST.run(
                        """
                        cd "$1/maven/io/waystation"
                        libraries=$(grep -o 'waystation-[a-z0-9-]*' waystation-bom/*/*.pom | grep -v bom)
                        for library in $libraries; do
                          unzip -tqq $library/*/*-sources.jar 'io/waystation/*.java'
                          unzip -tqq $library/*/*-javadoc.jar 'io/waystation/*.html'
                        done
                        wc -w <<< $libraries
                        """,
                        SignedPackages.TREE));
    }

    /** Uses a local repository of its own, so that our libraries can only come from the package. */
    static void maven(Path project, String arguments) throws Exception {
        Shell.HOST.run(
                """
                cd "$1"
                rm -rf "$2/io/waystation"
                JAVA_HOME=$3 MAVEN_OPTS=-XX:TieredStopAtLevel=1 mvn -B -q --strict-checksums "-Dmaven.repo.local=$2" $4
                """,
                project,
                Locations.root().resolve("tests/system/target/sdk-downloads"),
                System.getProperty("java.home"),
                arguments);
    }

    private static String builtVersion() throws IOException {
        return read("waystation-spi.pom").replaceAll("(?s).*<version>(.*?)<.*", "$1");
    }

    private static String read(String file) throws IOException {
        return Files.readString(SDK.resolve(file));
    }
}
