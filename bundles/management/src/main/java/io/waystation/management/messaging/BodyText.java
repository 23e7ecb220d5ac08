package io.waystation.management.messaging;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;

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

    /** Decodes GBK. Many binary bodies are valid GBK too, so control characters rule it out. */
    static Optional<String> ofGbk(byte[] body) {
        try {
            return Optional.of(
                            Charset.forName("GBK")
                                    .newDecoder()
                                    .decode(ByteBuffer.wrap(body))
                                    .toString())
                    .filter(text -> text.chars().allMatch(BodyText::isPrintable));
        } catch (CharacterCodingException e) {
            return Optional.empty();
        }
    }

    private static boolean isPrintable(int character) {
        return Character.isWhitespace(character)
                || !(Character.isISOControl(character)
                        || Character.getType(character) == Character.PRIVATE_USE);
    }
}
