package io.waystation.management.messaging;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * A message body in displayable form.
 *
 * @param text the body if it is valid UTF-8, otherwise its bytes in hexadecimal
 * @param isText whether {@code text} is the decoded body rather than hexadecimal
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
