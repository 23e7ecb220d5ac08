package io.waystation.store.lmdb.backup;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.store.BackupOrigin;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The manifest of a group's backup. Its text has one line per property, one line per file, and a
 * final line with the checksum of all preceding lines.
 *
 * @param position the log position up to which the backup is complete (exclusive)
 */
record Manifest(BackupOrigin origin, long position, List<BackupFile> files) {
    static final String FILE_NAME = "manifest";

    private static final String HEAD = "waystation-backup 1";

    /**
     * The format version of a backup that may include a tail of unapplied log frames. Earlier
     * releases must reject this version, because they would drop that tail.
     */
    private static final int VERSION = 2;

    private static final String HEAD_UNCONFIRMED = "waystation-backup " + VERSION;
    private static final Pattern ANY_HEAD = Pattern.compile("waystation-backup ([0-9]{1,9})");
    private static final List<String> PROPERTIES =
            List.of("node", "group", "strategy", "created", "position");
    private static final String FILE = "file";
    private static final String END = "sha256";

    long bytes() {
        return files.stream().mapToLong(BackupFile::bytes).sum();
    }

    String text() {
        StringBuilder text =
                new StringBuilder(origin.isConfirmed() ? HEAD : HEAD_UNCONFIRMED).append('\n');
        List<Object> values =
                List.of(
                        origin.node(),
                        origin.group(),
                        origin.strategy(),
                        Instant.ofEpochMilli(origin.timeMs()),
                        position);
        for (int i = 0; i < PROPERTIES.size(); i++) {
            text.append(PROPERTIES.get(i)).append(' ').append(values.get(i)).append('\n');
        }
        for (BackupFile file : files) {
            text.append("%s %s %d %s\n".formatted(FILE, file.sha256(), file.bytes(), file.path()));
        }
        return text + END + ' ' + HashedCopy.sha256(text.toString()) + '\n';
    }

    /**
     * Parses the output of {@link #text}.
     *
     * @throws WaystationException ({@code ERROR}) if the text is not a valid manifest
     */
    static Manifest of(String text) {
        int end = text.lastIndexOf(END + ' ');
        Check.input(
                end > 0
                        && text.substring(end)
                                .equals(
                                        END
                                                + ' '
                                                + HashedCopy.sha256(text.substring(0, end))
                                                + '\n'),
                "it is damaged: its checksum does not match");
        List<String> lines = text.substring(0, end).lines().toList();
        Matcher head = ANY_HEAD.matcher(lines.getFirst());
        if (head.matches() && !lines.getFirst().equals(HEAD)) {
            FormatVersion.check("it", Integer.parseInt(head.group(1)), VERSION);
        }
        Check.input(
                List.of(HEAD, HEAD_UNCONFIRMED).contains(lines.getFirst())
                        && lines.size() > PROPERTIES.size(),
                "it has an unsupported version: '%s'",
                lines.getFirst());
        List<BackupFile> files = new ArrayList<>();
        for (String line : lines.subList(1 + PROPERTIES.size(), lines.size())) {
            String[] parts = line.split(" ", 4);
            files.add(new BackupFile(parts[3], Long.parseLong(parts[2]), parts[1]));
        }
        try {
            return new Manifest(
                    new BackupOrigin(
                            new NodeId(property(lines, 0)),
                            new GroupName(property(lines, 1)),
                            property(lines, 2),
                            Instant.parse(property(lines, 3)).toEpochMilli(),
                            lines.getFirst().equals(HEAD)),
                    Long.parseLong(property(lines, 4)),
                    List.copyOf(files));
        } catch (NumberFormatException | DateTimeParseException e) {
            throw new WaystationException(Category.ERROR, "it is invalid: " + e.getMessage());
        }
    }

    private static String property(List<String> lines, int number) {
        String line = lines.get(1 + number);
        String name = PROPERTIES.get(number) + ' ';
        Check.input(line.startsWith(name), "it lacks the line '%s'", name.strip());
        return line.substring(name.length());
    }
}
