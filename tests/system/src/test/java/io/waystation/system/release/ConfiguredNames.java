package io.waystation.system.release;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.system.drill.TestCluster;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes the modules that applications use through configuration, as lines of {@link JavaApi}.
 */
final class ConfiguredNames {
    private static final Pattern NAMING_ELEMENT =
            Pattern.compile("<([a-z-]+-(?:class|interface)|config-property-name)>([^<]+)<");
    private static final String OWN_CLASS = "io/waystation/ra/";

    private ConfiguredNames() {}

    /** Returns the names in a resource adapter's descriptor, and the properties of its beans. */
    static Set<String> ofAdapter(Path archive) throws IOException {
        Set<String> lines = new TreeSet<>();
        try (FileSystem rar = FileSystems.newFileSystem(archive);
                FileSystem jar = FileSystems.newFileSystem(rar.getPath("waystation-ra.jar"))) {
            Matcher element =
                    NAMING_ELEMENT.matcher(Files.readString(rar.getPath("META-INF/ra.xml")));
            while (element.find()) {
                String name = element.group(2).strip();
                lines.add(name + ": " + element.group(1));
                setters(jar, name.replace('.', '/'))
                        .forEach(setter -> lines.add(name + ": " + setter));
            }
        }
        return lines;
    }

    /** Parses the class instead of loading it, which would need an application server's APIs. */
    private static List<String> setters(FileSystem jar, String name) throws IOException {
        if (!name.startsWith(OWN_CLASS)) {
            return List.of();
        }
        ClassModel type = ClassFile.of().parse(jar.getPath(name + ".class"));
        Stream<String> declared =
                type.methods().stream()
                        .filter(method -> method.flags().has(AccessFlag.PUBLIC))
                        .map(method ->
                                method.methodName() + method.methodTypeSymbol().displayDescriptor())
                        .filter(method -> method.startsWith("set"));
        String parent = type.superclass().orElseThrow().asInternalName();
        return Stream.concat(declared, setters(jar, parent).stream()).toList();
    }

    /**
     * Returns a Spring Boot starter's properties, and the classes that applications can exclude.
     */
    static Set<String> ofStarter(Path starter) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(starter)) {
            Path imports =
                    jar.getPath(
                            "META-INF/spring",
                            "org.springframework.boot.autoconfigure.AutoConfiguration.imports");
            Path metadata = jar.getPath("META-INF/spring-configuration-metadata.json");
            Set<String> lines = new TreeSet<>(Files.readAllLines(imports));
            for (JsonNode property :
                    TestCluster.JSON.readTree(Files.readString(metadata)).required("properties")) {
                lines.add(property.path("name").asText() + ": " + property.path("type").asText());
            }
            return lines;
        }
    }
}
