package io.waystation.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
        assertEquals("accessKey: shop\nsecretKey: a#b:c=123\n", read(text, "UTF-8").text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"GBK", "ISO-8859-1", "UTF-16", "x-UTF-16LE-BOM"})
    void ignoresTheEncodingOfComments(String encoding) throws IOException {
        assertEquals(
                "12345678",
                read("# clé 密钥\naccessKey: shop\nsecretKey: 12345678", encoding).secretKey());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"12345678\"", "#12345678", "=12345678"})
    void readsBackEverySecretThatItWrites(String secret) throws IOException {
        assertEquals(secret, read(new Credentials("shop", secret).text(), "UTF-8").secretKey());
    }

    private Credentials read(String text, String encoding) throws IOException {
        return Credentials.read(Files.write(file, text.getBytes(encoding)));
    }
}
