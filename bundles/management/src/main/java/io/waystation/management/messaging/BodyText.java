package io.waystation.management.messaging;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The body of a message for people.
 *
 * @param text the body where it is UTF-8, else its bytes as hexadecimal
 * @param isText which of them
 */
public record BodyText(String text, boolean isText) {

    public static BodyText of(byte[] body) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(body);
            return new BodyText(StandardCharsets.UTF_8.newDecoder().decode(bytes).toString(), true);
        } catch (CharacterCodingException e) {
            return new BodyText(HexFormat.of().formatHex(body), false);
        }
    }
}
