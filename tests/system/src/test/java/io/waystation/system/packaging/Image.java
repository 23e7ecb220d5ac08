package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.system.release.PreviousPackage;
import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An unpacked container image. It is built once; {@code -Dpackages.reuse=true} keeps that of the
 * previous run.
 *
 * @param directory the output of {@code package.sh}
 * @param config the part of the image's configuration that describes its process
 */
record Image(Path directory, JsonNode config) {
    static final Path ALL = Locations.root().resolve("tests/system/target/images");
    static final String NEXT_VERSION = "999.0.0";

    private static final Set<String> BUILT = new HashSet<>();

    static Image current() throws Exception {
        return build("current");
    }

    static Image next() throws Exception {
        return build("next", "--fast", "--version", NEXT_VERSION);
    }

    /** Returns the image of the last release. */
    static Image previous() throws Exception {
        return build(PreviousPackage.script(), "previous", "--fast");
    }

    static Image build(String name, String... options) throws Exception {
        return build(Locations.root().resolve("installer/package.sh"), name, options);
    }

    private static synchronized Image build(Path script, String name, String... options)
            throws Exception {
        requireTools();
        Path directory = ALL.resolve(name);
        Path file = directory.resolve("config.json");
        if (Files.notExists(file)
                || !(BUILT.contains(name) || Boolean.getBoolean("packages.reuse"))) {
            // Two independent readers: umoci checks the OCI layout and its digests, skopeo reads
            // Docker's manifest.
            Shell.HOST.run(
                    """
                    rm -rf --one-file-system "$1"
                    JAVA_HOME=$2 "$3" --no-build --output "$1" "${@:4}" image
                    cd "$1" && mkdir layout
                    tar -xf *.tar -C layout
                    umoci raw unpack --image "layout:$(umoci list --layout layout)" root
                    rm -r layout
                    skopeo inspect --config --raw docker-archive:$(ls *.tar) > config.json
                    """,
                    Stream.concat(
                                    Stream.of(
                                            directory.toString(),
                                            System.getProperty("java.home"),
                                            script.toString()),
                                    Stream.of(options))
                            .toArray());
            BUILT.add(name);
        }
        return new Image(directory, new ObjectMapper().readTree(file.toFile()).path("config"));
    }

    static void requireTools() throws Exception {
        Prerequisites.require(Shell.HOST.run("id -u").equals("0"), "the image tests need root");
        Shell.HOST.require("jq mmdebstrap skopeo umoci unzip zip");
    }

    /** Returns the name and tag under which an engine loads the image. */
    String name() throws Exception {
        return Shell.HOST.run(
                "tar -xOf \"$1\"/*.tar manifest.json | jq -r '.[].RepoTags[]'", directory);
    }

    Path root() {
        return directory.resolve("root");
    }

    /** Returns the path of the only volume. */
    String volume() {
        assertEquals(1, config.path("Volumes").size());
        return config.path("Volumes").fieldNames().next();
    }

    /** Returns the array at a JSON pointer into the configuration. */
    List<String> list(String pointer) {
        return config.at(pointer).valueStream().map(JsonNode::asText).toList();
    }
}
