package io.waystation.simulation.embedded;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Searches the bytes of a stopped node's data directory for secrets. Stateless. */
public final class DataSearch {
    private DataSearch() {}

    /** Returns the files that hold a secret as text, URL-encoded, in hexadecimal or in Base64. */
    public static List<String> filesWith(Path data, List<String> secrets) throws IOException {
        List<String> forms = secrets.stream().flatMap(DataSearch::forms).distinct().toList();
        List<String> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                try {
                    String bytes = Files.readString(file, ISO_8859_1);
                    if (forms.stream().anyMatch(bytes::contains)) {
                        found.add(data.relativize(file).toString());
                    }
                } catch (NoSuchFileException e) {
                    throw new AssertionError("Stop the node before searching its files", e);
                }
            }
        }
        return found;
    }

    /** Returns a line of a PEM private key that consists of secret bytes. */
    public static String lineOfKey(String pem) {
        return pem.substring(pem.indexOf("-----BEGIN PRIVATE KEY"))
                .lines()
                .skip(1)
                .takeWhile(line -> !line.startsWith("-----"))
                .reduce("", String::concat)
                .substring(48, 64);
    }

    private static Stream<String> forms(String secret) {
        String hex = HexFormat.of().formatHex(secret.getBytes(UTF_8));
        // Base64 depends on the secret's offset in a group of three bytes.
        Stream<String> base64 =
                Stream.of("", "x", "xx")
                        .map(pad ->
                                Base64.getEncoder().encodeToString((pad + secret).getBytes(UTF_8)))
                        .map(text -> text.substring(4, text.length() - 4));
        return Stream.concat(Stream.of(secret, URLEncoder.encode(secret, UTF_8), hex), base64);
    }
}
