package io.waystation.system.packaging;

import io.waystation.system.server.Locations;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the fenced code blocks of the pages on installing, setting up and removing a node. A
 * block's name is the word after the language on its opening fence.
 */
final class InstallGuide {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w* ?(\\S*)\n(.*?)^```$");

    private InstallGuide() {}

    static Map<String, String> blocks() throws IOException {
        StringBuilder pages = new StringBuilder();
        for (String page : List.of("start/install", "tasks/unattended", "tasks/operations")) {
            pages.append(Files.readString(Locations.root().resolve("docs/" + page + ".md")));
        }
        return BLOCK.matcher(pages)
                .results()
                .collect(Collectors.toMap(block -> block.group(1), block -> block.group(2)));
    }

    static String block(String name) throws IOException {
        return Objects.requireNonNull(blocks().get(name), name);
    }
}
