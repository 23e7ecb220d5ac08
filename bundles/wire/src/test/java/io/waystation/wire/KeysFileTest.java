package io.waystation.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

class KeysFileTest {
    private final Path file;

    KeysFileTest(@TempDir Path directory) {
        file = directory.resolve("keys.yml");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFFaccessKey: shop\r\nsecretKey: a#b:c=123\r\n",
                "accessKey = shop # the user\nsecretKey=a#b:c=123  # the key",
                "- AccessKey: \"shop\"\n  SecretKey: 'a#b:c=123'\n# secretKey: old"
            })
    void readsCommonSpellings(String text) throws IOException {
        assertEquals(new Credentials("shop", "a#b:c=123").text(), read(text, "UTF-8").text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"GBK", "ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM"})
    void ignoresTheEncodingOfComments(String encoding) throws IOException {
        assertEquals(
                "12345678",
                read("# clé 密钥\naccessKey: shop\nsecretKey: 12345678", encoding).secretKey());
    }

    static Stream<Arguments> values() {
        return Stream.of(
                Arguments.of("\"12345678\"", "12345678"),
                Arguments.of("'p@ss #word1'", "p@ss #word1"),
                Arguments.of("\"p@ss #word1\"  # the 'key'", "p@ss #word1"),
                Arguments.of("'it''s a \\n'", "it's a \\n"),
                Arguments.of("\"a\\\"b\\\\c\\x41\\u0042\"", "a\"b\\cAB"),
                Arguments.of("00123456", "00123456"),
                Arguments.of("!!str 12345678", "12345678"),
                Arguments.of("&key 12345678", "12345678"),
                Arguments.of("\n  '12345678'", "12345678"),
                Arguments.of(">-\n  1234 #5678", "1234 #5678"),
                // Earlier releases wrote these, which are not YAML.
                Arguments.of("#12345678", "#12345678"),
                Arguments.of("*12345678", "*12345678"),
                Arguments.of("{12345678", "{12345678"),
                Arguments.of("'12345678", "'12345678"),
                Arguments.of("&12345678 # the key", "&12345678"),
                Arguments.of("\"1234\"5678", "\"1234\"5678"),
                Arguments.of("\"1234\\q5678\"", "\"1234\\q5678\""));
    }

    @ParameterizedTest
    @MethodSource("values")
    void readsValuesAsYaml(String written, String meant) throws IOException {
        assertEquals(meant, read("accessKey: shop\nsecretKey: " + written, "UTF-8").secretKey());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"accessKey\":\"shop\",\"secretKey\":\"a, b} #c\"}",
                """
                {
                  "note": "accessKey: x",
                  "secretKey": "a, b} #c",
                  "accessKey": "shop"
                }
                """,
                "accounts:\n- {accessKey: shop, secretKey: 'a, b} #c'} # accessKey: x",
                """
                ---
                accounts:
                  - accessKey: shop
                    secretKey: 'a, b} #c'
                    topicPerms:
                      - t=PUB
                """,
                "[default]\n'accessKey': shop\n\"secretKey\": \"a, b} #c\""
            })
    void readsOneAccountInAnyLayout(String text) throws IOException {
        Credentials keys = read(text, "UTF-8");
        assertEquals("shop|a, b} #c", keys.accessKey() + "|" + keys.secretKey());
    }

    static Stream<Arguments> errors() {
        String account = "- accessKey: shop\n  secretKey: hidden123\n";
        String flow = "{accessKey: shop, secretKey: hidden123}";
        return Stream.of(
                Arguments.of(
                        "accounts:\n" + account + account, "line 4: accessKey is also in line 2"),
                Arguments.of("accounts: [" + flow + ", " + flow + "]", "must have one account"),
                Arguments.of(account + "  secretKey: hidden456", "secretKey is also in line 2"),
                Arguments.of("accessKey: shop\nsecretKey: 'hidden #123", "line 2: the quotes"),
                Arguments.of("accessKey: shop\nsecretKey: hidden\n  123", "several lines"),
                Arguments.of("a: &b hidden\naccessKey: shop\nsecretKey: *b", "aliases"),
                Arguments.of("accessKey: shop\nsecretKey: # hidden", "needs the lines"),
                Arguments.of("accessKey: shop\nsecretKey: ''", "needs the lines"));
    }

    @ParameterizedTest
    @MethodSource("errors")
    void namesTheProblemButNoSecret(String text, String problem) {
        String message =
                String.valueOf(
                        assertThrows(IllegalArgumentException.class, () -> read(text, "UTF-8"))
                                .getMessage());
        assertTrue(message.contains(problem), message);
        assertFalse(message.contains("hidden"), message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"12345678\"",
                "'12345678'",
                "#12345678",
                "=12345678",
                "p@ss #word1",
                "a'b\"c\\d",
                "null",
                "a\nb"
            })
    void readsBackEverySecretThatItWrites(String secret) throws IOException {
        assertEquals(secret, read(new Credentials("shop", secret).text(), "UTF-8").secretKey());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    shop   | "ab\\\\cd" | "ab\\\\cd" | ab\\cd
                    "shop" | "ab\\\\cd" | ab\\\\cd   | ab\\cd
                    'shop' | 'it''s-me' | it''s-me   | it's-me
                    'shop' | 'ab\\\\cd' | ab\\\\cd   | ab\\\\cd
                    "shop" | "ab\\qcd"  | ab\\qcd    | ab\\qcd
                    'shop' | 'it's-me'  | it's-me    | it's-me
                    shop   | 'it's-me'  | 'it's-me'  | 'it's-me'
                    """)
    void readsEscapesAsYamlAndInvalidOnesAsBefore(
            String access, String secret, String before, String now) throws IOException {
        assertEquals(before, secretOfEarlierRelease(access, secret));
        assertEquals(
                now, read("secretKey: " + secret + "\naccessKey: " + access, "UTF-8").secretKey());
    }

    @Test
    void everyKeyThatTheEarlierReleaseStoredWorksWithItsFile() throws IOException {
        List<String> parts = List.of("", "\\", "\\\\", "\\n", "\\\"", "'", "''", "\"", "#", "&");
        for (String access : List.of("shop", "\"shop\"")) {
            for (String quote : List.of("", "'", "\"")) {
                for (String head : parts) {
                    for (String tail : parts) {
                        assertWorks(access, quote + head + "password" + tail + quote);
                        assertWorks(access, quote + "pass" + head + tail + "word" + quote + " # a");
                    }
                }
            }
        }
    }

    private void assertWorks(String access, String secret) throws IOException {
        String stored = secretOfEarlierRelease(access, secret);
        String text = "accessKey: " + access + "\nsecretKey: " + secret;
        String signed = read(text, "UTF-8").secretKey();
        assertTrue(
                signed.equals(stored) || Credentials.otherSpellings(stored).contains(signed), text);
    }

    /** Returns the secret key that release fe6c2e70 read from a file with these values. */
    private static String secretOfEarlierRelease(String access, String secret) {
        String value = secret.replaceFirst(" +(#.*)?$", "");
        String quoted = "(['\"]).*\\1";
        return access.matches(quoted) && value.matches(quoted)
                ? value.substring(1, value.length() - 1)
                : value;
    }

    @Test
    void anOrdinaryKeyHasNoOtherSpelling() {
        assertEquals(List.of(), Credentials.otherSpellings("it's a \"key\" \\q"));
        assertEquals(List.of(), Credentials.otherSpellings("2abc-4567"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"it's\\mine", "it's\"mine\"", "'12345678'", "\"1234\\5678\"", "00123456"})
    void writesFilesThatTheEarlierReleaseReads(String secret) {
        String[] values = new Credentials("shop", secret).text().split("\n?\\w+Key: |\n", -1);
        assertEquals(secret, secretOfEarlierRelease(values[1], values[2]));
    }

    @Test
    void quotesOnlyWhatYamlWouldMisread() {
        assertEquals(
                "accessKey: (node)\nsecretKey: 2abc-4567\n",
                new Credentials("(node)", "2abc-4567").text());
        assertEquals(
                "accessKey: 'shop'\nsecretKey: '00123456'\n",
                new Credentials("shop", "00123456").text());
    }

    private Credentials read(String text, String encoding) throws IOException {
        return Credentials.read(Files.write(file, text.getBytes(Charset.forName(encoding))));
    }
}
