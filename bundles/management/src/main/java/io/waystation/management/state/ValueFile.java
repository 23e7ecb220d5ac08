package io.waystation.management.state;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Values by key in a file that only the node's user can read: a line each, a tab between them. */
public final class ValueFile {

    private ValueFile() {}

    /**
     * None where there is no file.
     *
     * @throws IOException also when it is damaged
     */
    public static Map<String, String> read(Path file) throws IOException {
        Map<String, String> values = new TreeMap<>();
        if (!Files.exists(file)) {
            return values;
        }
        for (String line : Files.readAllLines(file)) {
            int tab = line.indexOf('\t');
            if (tab < 0) {
                throw new IOException("a line has no tab");
            }
            values.put(line.substring(0, tab), line.substring(tab + 1));
        }
        return values;
    }

    /** Replaces the file in one step. */
    public static void write(Path file, Map<String, String> values) {
        StringBuilder text = new StringBuilder();
        values.forEach((key, value) -> text.append(key).append('\t').append(value).append('\n'));
        SecretFile.write(file, text.toString());
    }
}
