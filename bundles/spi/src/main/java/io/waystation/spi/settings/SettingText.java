package io.waystation.spi.settings;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Normalizes and formats the text of setting values. It accepts quotes, upper case, units and
 * trailing comments. Stateless.
 */
public final class SettingText {
    private static final int FILE_BYTES_MAX = 1 << 20;

    private static final Pattern COMMENT = Pattern.compile("(^|\\h)#.*");
    private static final Pattern QUOTED = Pattern.compile("\"(.*)\"|'(.*)'|“(.*)”");
    private static final Pattern QUOTED_PATH = Pattern.compile("(\".*?\"|'.*?'|“.*?”)(\\h*#.*)?");

    private SettingText() {}

    /** Formats a value that {@link ValueType#parse} returned. */
    public static String format(Object value) {
        return value instanceof String[] list ? String.join(",", list) : value.toString();
    }

    /** Splits a list at commas and semicolons, omitting empty entries. */
    public static String[] split(String text) {
        return Arrays.stream(text.split("[,;]", -1))
                .map(String::strip)
                .filter(part -> !part.isEmpty())
                .toArray(String[]::new);
    }

    static String[] parseList(String text, Consumer<String> checkEntry) {
        String[] parts = split(text);
        Arrays.stream(parts).forEach(checkEntry);
        return parts;
    }

    /**
     * Returns the part after the at sign in an entry of the form {@code name@value}. Throws if the
     * name is missing or invalid.
     */
    static String afterName(String part) {
        int at = part.indexOf('@');
        new ValueType.Name().parse(part.substring(0, Math.max(at, 0)));
        return part.substring(at + 1);
    }

    /** Removes a trailing comment and enclosing quotes. */
    public static String bare(String text) {
        return unquote(withoutComment(text));
    }

    /**
     * Removes surrounding white space and enclosing quotes, such as a shell or a file manager adds
     * to a copied path.
     */
    public static String unquote(String text) {
        String value = text.strip();
        return QUOTED.matcher(value).matches() ? value.substring(1, value.length() - 1) : value;
    }

    /** Like {@link #bare}, but a {@code #} within the quotes is part of the path. */
    static String path(String text) {
        Matcher quoted = QUOTED_PATH.matcher(text.strip());
        return quoted.matches() ? unquote(quoted.group(1)) : withoutComment(text);
    }

    private static String withoutComment(String text) {
        return COMMENT.matcher(text).replaceFirst("").strip();
    }

    static String normalize(Setting setting, String text) {
        String bare = bare(text).replace('，', ',');
        String lowerCase = bare.toLowerCase(Locale.ROOT);
        return switch (setting.type()) {
            // Do not treat a leading '#' in a secret as a comment. Otherwise an invalid secret
            // would become empty and be accepted as "no secret".
            case ValueType.Secret _ -> text.startsWith("#") ? text : withoutComment(text);
            case ValueType.Flag _ ->
                    switch (lowerCase) {
                        case "yes", "on", "1" -> "true";
                        case "no", "off", "0" -> "false";
                        default -> lowerCase;
                    };
            case ValueType.Choice choice ->
                    choice.words().stream().filter(bare::equalsIgnoreCase).findFirst().orElse(bare);
            case ValueType.Words _, ValueType.Times _ -> lowerCase;
            case ValueType.Whole _, ValueType.OptionalWhole _ ->
                    Quantities.inUnitOf(setting.key(), bare).orElse(bare);
            default -> bare;
        };
    }

    /**
     * Reads a file in which a user has put a secret, a token or a certificate. It may be UTF-8, or
     * UTF-16 with a byte-order mark, as PowerShell writes it. The mark is removed.
     *
     * @throws IOException also if the file exceeds 1 MiB or has another encoding; guessing that
     *     would silently change a passphrase
     */
    public static String read(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory: name the file");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        }
        if (bytes.length > FILE_BYTES_MAX) {
            throw new IOException(file + " is larger than 1 MiB: correct the path");
        }
        boolean isUtf16 = bytes.length > 1 && (bytes[0] & bytes[1] & 0xfe) == 0xfe;
        Charset charset = isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        try {
            String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return text.replaceFirst("^\\x{FEFF}", "");
        } catch (CharacterCodingException e) {
            throw new IOException(file + " is not UTF-8 text: save it in that encoding", e);
        }
    }
}
