package io.waystation.stomp;

import io.waystation.spi.protocol.ProtocolException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.stream.Stream;

/** The versions of STOMP, which escape headers differently. The login frames are never escaped. */
enum Version {
    V1_0("1.0"),
    V1_1("1.1"),
    V1_2("1.2");

    final String text;

    Version(String text) {
        this.text = text;
    }

    /** Returns the highest version that a client accepts. */
    static Version negotiate(@Nullable String accepted) {
        List<String> names =
                Stream.of((accepted == null ? V1_0.text : accepted).split(",", -1))
                        .map(String::strip)
                        .toList();
        return Stream.of(V1_2, V1_1, V1_0)
                .filter(each -> names.contains(each.text))
                .findFirst()
                .orElseThrow(() -> Frame.invalid("The supported versions are 1.0, 1.1 and 1.2"));
    }

    String unescape(String written) {
        if (this == V1_0 || written.indexOf('\\') < 0) {
            return written;
        }
        StringBuilder plain = new StringBuilder(written.length());
        for (int i = 0; i < written.length(); i++) {
            char next = written.charAt(i);
            if (next == '\\') {
                next =
                        switch (++i < written.length() ? written.charAt(i) : ' ') {
                            case 'n' -> '\n';
                            case 'r' -> '\r';
                            case 'c' -> ':';
                            case '\\' -> '\\';
                            default ->
                                    throw Frame.invalid(
                                            "A header has an undefined escape sequence");
                        };
            }
            plain.append(next);
        }
        return plain.toString();
    }

    /** Throws a {@link ProtocolException} for text that would end its header or frame. */
    String escape(String plain, boolean isName) {
        if (plain.indexOf('\0') >= 0
                || (this == V1_0 && (plain.contains("\n") || (isName && plain.contains(":"))))) {
            throw Frame.invalid("STOMP " + text + " cannot express a character of a header");
        } else if (this == V1_0) {
            return plain;
        }
        String escaped = plain.replace("\\", "\\\\").replace("\n", "\\n").replace(":", "\\c");
        return this == V1_2 ? escaped.replace("\r", "\\r") : escaped;
    }
}
