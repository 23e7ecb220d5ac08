package io.waystation.internal.tls;

import io.waystation.spi.Check;
import io.waystation.spi.text.Text;

import java.io.ByteArrayInputStream;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and writes PEM text (RFC 7468), ignoring whitespace and text between blocks. Thread-safe.
 */
public final class Pem {
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final int LINE_CHARS = 64;

    private Pem() {}

    record Block(String label, String body) {
        byte[] bytes() {
            try {
                return Base64.getDecoder().decode(body.replaceAll("[\\s\\h]", ""));
            } catch (IllegalArgumentException e) {
                throw TlsErrors.of(
                        Text.of(
                                        "PEM_BASE64",
                                        "the {0} block is not valid Base64: copy the file again",
                                        label)
                                .at("pem"));
            }
        }
    }

    /**
     * Parses the certificates in PEM-encoded text, and returns them in order of appearance.
     *
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if a certificate is malformed
     */
    public static List<X509Certificate> certificates(String text) {
        return blocks(text).stream()
                .filter(block ->
                        block.label().endsWith("CERTIFICATE") || block.label().equals("PKCS7"))
                .flatMap(block -> decode(block.bytes()).stream())
                .toList();
    }

    /** Encodes the given certificates as PEM text. */
    public static String of(Collection<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        try {
            for (X509Certificate each : certificates) {
                text.append(block("CERTIFICATE", each.getEncoded()));
            }
        } catch (CertificateEncodingException e) {
            throw TlsErrors.of("Cannot encode a certificate: %s", e.getMessage());
        }
        return text.toString();
    }

    static List<X509Certificate> decode(byte[] der) {
        try {
            return CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(der))
                    .stream()
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (CertificateException e) {
            throw TlsErrors.of(
                    Text.of(
                                    "CERTIFICATE_INVALID",
                                    "not a valid certificate ({0}): export it again as PEM or PKCS"
                                            + " #12",
                                    Text.of(e))
                            .at("pem"));
        }
    }

    static List<Block> blocks(String text) {
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int end = 0;
        while (begin.find(end)) {
            String label = begin.group(1);
            end = text.indexOf("-----END " + label + "-----", begin.end());
            Check.input(
                    end >= 0,
                    Text.of(
                                    "PEM_INCOMPLETE",
                                    "the {0} block has no END line: copy the whole file",
                                    label)
                            .at("pem"));
            blocks.add(new Block(label, text.substring(begin.end(), end)));
        }
        return blocks;
    }

    static String block(String label, byte[] der) {
        String body = Base64.getMimeEncoder(LINE_CHARS, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }
}
