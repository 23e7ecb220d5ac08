package io.waystation.internal.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * Tests reading keys and certificates in the formats that OpenSSL writes, including files saved on
 * Windows and invalid input.
 */
class TlsFilesTest {
    @TempDir static Path directory;

    @BeforeAll
    static void createWithOpenSsl() throws Exception {
        String script =
                """
                set -e
                echo 'pass phrase' > password; echo other > wrong
                openssl ecparam -genkey -name secp384r1 -out ca.key
                openssl req -x509 -key ca.key -subj /CN=ca -out ca.crt
                openssl ecparam -genkey -name prime256v1 -out ec.key
                openssl genrsa -traditional -out rsa.key 2048
                for k in ec rsa; do
                  openssl req -new -key $k.key -subj /CN=node |
                    openssl x509 -req -CA ca.crt -CAkey ca.key -days 2 -out $k.crt
                  cat ca.crt $k.crt > $k.reversed
                done
                for k in rsa rsa-pss ed25519; do
                  openssl req -x509 -newkey $k -nodes -subj /O=Example/CN=ca -keyout $k-ca.key \\
                    -addext subjectKeyIdentifier=0102 -addext authorityKeyIdentifier=none -out $k-ca.crt
                done
                openssl pkcs8 -topk8 -in rsa.key -nocrypt -out rsa.pk8
                openssl pkcs8 -topk8 -in rsa.key -passout file:password -out rsa.encrypted
                openssl rsa -in rsa.key -traditional -aes128 -passout file:password -out rsa.legacy
                openssl rsa -in rsa.key -traditional -des3 -passout file:password -out des3.legacy
                openssl ec -in ec.key -aes256 -passout file:password -out ec.legacy
                openssl req -x509 -newkey rsa:2048 -subj /CN=req -passout file:password \\
                  -keyout req.key -out req.crt
                echo '口令 é ' > unicode
                pk8='openssl pkcs8 -topk8 -in ec.key -passout file:password'
                $pk8 -v2 des3 -out ec.des3; $pk8 -v2 aes128 -v2prf hmacWithSHA1 -out ec.aes128
                $pk8 -v2 aes192 -v2prf hmacWithSHA512 -out ec.aes192
                $pk8 -v1 PBE-SHA1-3DES -out ec.v1; $pk8 -scrypt -out ec.scrypt
                $pk8 -v2 camellia128 -out ec.camellia
                $pk8 -passout file:unicode -out ec.unicode
                sed 3d ec.des3 > ec.damaged
                p12='openssl pkcs12 -export -in rsa.crt -inkey rsa.key -certfile ca.crt'
                $p12 -passout file:password -out rsa.p12; $p12 -passout pass: -out open.p12
                openssl pkcs12 -in open.p12 -passin pass: -nodes -out bags.pem
                openssl crl2pkcs7 -nocrl -certfile rsa.reversed -outform DER -out rsa.p7b
                head -c 300 rsa.crt > cut.crt; head -c 300 rsa.p12 > cut.p12; : > empty
                """;
        run(script);
    }

    private static void run(String script) throws Exception {
        Process process =
                new ProcessBuilder("sh", "-c", script)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }

    private static TlsIdentity read(String certificate, String key, String password) {
        return new TlsFiles(
                        directory.resolve(certificate),
                        key == null ? null : directory.resolve(key),
                        password == null ? null : directory.resolve(password))
                .read("tls.certificate")
                .identity();
    }

    @ParameterizedTest
    @CsvSource({
        "ec.reversed,ec.key,",
        "rsa.reversed,rsa.key,",
        "rsa.reversed,rsa.pk8,",
        "rsa.reversed,rsa.encrypted,password",
        "rsa.reversed,rsa.legacy,password",
        "rsa.reversed,des3.legacy,password",
        "ec.reversed,ec.legacy,password",
        "ec.reversed,ec.des3,password",
        "ec.reversed,ec.aes128,password",
        "ec.reversed,ec.aes192,password",
        "ec.reversed,ec.v1,password",
        "ec.reversed,ec.unicode,unicode",
        "rsa.p12,,password",
        "open.p12,,",
        "bags.pem,,",
        "rsa.p7b,rsa.key,"
    })
    void readsEachFormatWithTheChainInOrder(String certificate, String key, String password) {
        TlsIdentity identity = read(certificate, key, password);

        assertEquals(
                List.of("CN=node", "CN=ca"),
                identity.chain().stream()
                        .map(each -> each.getSubjectX500Principal().getName())
                        .toList());
        assertEquals(identity, TlsIdentity.parse(identity.pem()));
    }

    @Test
    void readsTheKeyThatOpenSslReqWritesByDefault() throws IOException {
        String key = Files.readString(directory.resolve("req.key"));
        String pasted = key + Files.readString(directory.resolve("req.crt"));
        assertTrue(key.contains("ENCRYPTED PRIVATE KEY"), key);

        TlsIdentity identity = read("req.crt", "req.key", "password");

        assertEquals("CN=req", identity.certificate().getSubjectX500Principal().getName());
        assertEquals(identity, TlsIdentity.parse(pasted, "pass phrase"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsFilesSavedOnWindows(String charset) throws IOException {
        for (String name : List.of("rsa.crt", "rsa.encrypted", "rsa.legacy", "password")) {
            Files.writeString(
                    directory.resolve(name + ".txt"),
                    "\uFEFF" + Files.readString(directory.resolve(name)).replace("\n", " \r\n"),
                    Charset.forName(charset));
        }

        assertEquals(
                read("rsa.crt", "rsa.pk8", null),
                read("rsa.crt.txt", "rsa.encrypted.txt", "password.txt"));
        assertEquals(
                read("rsa.crt", "rsa.pk8", null),
                read("rsa.crt.txt", "rsa.legacy.txt", "password.txt"));
        assertEquals(read("open.p12", null, null), read("rsa.p12", null, "password.txt"));
    }

    @ParameterizedTest
    @CsvSource({
        "none,,,is missing",
        "empty,,,no certificate found",
        "rsa.key,rsa.crt,,no certificate found",
        "password,,,not a valid certificate",
        "rsa.crt,,,no private key found",
        "rsa.crt,ec.key,,does not match",
        "ec.crt,ca.key,,does not match",
        "cut.crt,rsa.key,,no END line",
        "cut.p12,,password,is damaged",
        "rsa.p12,,,name its password file",
        "rsa.p12,,wrong,cannot be opened with the password",
        "rsa.crt,rsa.encrypted,wrong,does not decrypt",
        "rsa.crt,rsa.encrypted,,is encrypted",
        "req.crt,req.key,wrong,does not decrypt",
        "rsa.crt,rsa.legacy,wrong,does not decrypt",
        "rsa.crt,rsa.legacy,,is encrypted",
        "ec.crt,ec.damaged,password,is damaged",
        "ec.crt,ec.camellia,password,openssl pkcs8",
        "ec.crt,ec.scrypt,password,openssl pkcs8"
    })
    void explainsBadInputInOneLine(String certificate, String key, String password, String cause) {
        String message =
                assertThrows(WaystationException.class, () -> read(certificate, key, password))
                        .getMessage();

        assertTrue(
                message.startsWith("tls.certificate " + directory.resolve(certificate))
                        && message.contains(cause),
                message);
        assertEquals(1, message.lines().count());
    }

    @Test
    void refusesADeeplyNestedKey() throws IOException {
        byte[] nested = HexFormat.of().parseHex("3080".repeat(100_000));
        Files.writeString(directory.resolve("nested"), Pem.block("ENCRYPTED PRIVATE KEY", nested));
        explainsBadInputInOneLine("ec.crt", "nested", "password", "is damaged");
    }

    @Test
    void issuesAStrictlyValidChainWithoutWritingAFile() throws Exception {
        CertificateIssuer issuer = new CertificateIssuer(directory.resolve("absent"));
        TlsIdentity authority = issuer.authority("#1 集群", 2);
        TlsIdentity node =
                issuer.issue(authority, "n".repeat(80), List.of("*.mq.example", "::1"), 2);

        assertEquals("CN=\\#1 集群", node.certificate().getIssuerX500Principal().getName());
        verifyWithOpenSsl(node, "-x509_strict -verify_ip ::1 -verify_hostname a.mq.example");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "a b", "a..b", "主机", "10.0.0.256", "10.0.0.0/8", "::1/64", "mq:9876"})
    void refusesToCertifyAnInvalidHost(String host) {
        assertThrows(
                WaystationException.class,
                () -> new CertificateIssuer(directory).selfSigned("n1", List.of(host), 2));
    }

    private static void verifyWithOpenSsl(TlsIdentity node, String options) throws Exception {
        Files.writeString(directory.resolve("issued"), Pem.of(List.of(node.certificate())));
        Files.writeString(directory.resolve("issuer"), Pem.of(List.of(node.chain().getLast())));
        run("openssl verify -CAfile issuer -purpose sslserver " + options + " issued");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ca", "rsa-ca", "rsa-pss-ca", "ed25519-ca"})
    void issuesFromAnImportedAuthority(String name) throws Exception {
        TlsIdentity authority = read(name + ".crt", name + ".key", null);

        TlsIdentity node =
                new CertificateIssuer(directory)
                        .issue(authority, "n,1", List.of("mq.example", "10.0.0.1"), 2);

        node.certificate().verify(authority.certificate().getPublicKey());
        verifyWithOpenSsl(node, "-verify_hostname mq.example");
        assertEquals(
                List.of("mq.example", "10.0.0.1"), CertificateInfo.of("", node.chain()).hosts());
        node.requireValid("", Instant.now());
        assertThrows(
                WaystationException.class,
                () -> node.requireValid("", Instant.now().plus(Duration.ofDays(3))));
    }
}
