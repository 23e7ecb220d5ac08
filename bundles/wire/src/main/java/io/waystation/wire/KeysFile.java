package io.waystation.wire;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a client user's keys from a YAML or properties file. Errors never quote a value. */
final class KeysFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern QUOTED = Pattern.compile("(['\"]).*\\1");

    private KeysFile() {}

    static Credentials read(Path file) throws IOException {
        if (Files.size(file) > BYTES_MAX) {
            throw new IllegalArgumentException(file + " is larger than " + BYTES_MAX + " bytes");
        }
        byte[] bytes = Files.readAllBytes(file);
        boolean isUtf16 = bytes.length > 0 && (bytes[0] == (byte) 0xff || bytes[0] == (byte) 0xfe);
        String text = new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        String access = value(file, text, "accessKey");
        String secret = value(file, text, "secretKey");
        // Remove quotes only if the access key is quoted. The secret key is not a reliable
        // indicator, because it may itself contain quote characters.
        return QUOTED.matcher(access).matches()
                ? new Credentials(unquote(access), unquote(secret))
                : new Credentials(access, secret);
    }

    /** Returns the last value of the key, without a trailing comment. */
    private static String value(Path file, String text, String key) {
        Matcher line =
                Pattern.compile("(?im)^[\\h\\uFEFF-]*" + key + "\\h*[:=：]\\h*(.*)").matcher(text);
        String value = "";
        while (line.find()) {
            value = line.group(1).replaceFirst("(?<!\\h)\\h++(#.*)?$", "");
        }
        if (value.isEmpty()) {
            throw new IllegalArgumentException(
                    file + " needs the lines 'accessKey: ...' and 'secretKey: ...'");
        }
        if (value.indexOf('\uFFFD') >= 0) {
            throw new IllegalArgumentException(file + ": " + key + " is not UTF-8 text");
        }
        return value;
    }

    private static String unquote(String value) {
        return QUOTED.matcher(value).matches() ? value.substring(1, value.length() - 1) : value;
    }
}
