package io.waystation.wire;

import org.jspecify.annotations.Nullable;

import java.io.Serializable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An error's English wording with its encoded code, arguments and field. It is the counterpart of
 * the server's {@code io.waystation.spi.text.Text} in the protocol and the Java 8 libraries, which
 * declare and pass on codes but never read them. Immutable.
 */
public final class CodedMessage implements Serializable {
    private static final long serialVersionUID = 1L;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d)}");

    /** The response field beside the remark. Other clients ignore it. */
    private static final String HEADER_FIELD = "waystationCodes";

    /** A response has only the remark if the codes are longer, because they repeat its input. */
    private static final int CODES_CHARS_MAX = 2_000;

    /** An exception whose message may have a code. */
    public interface Source {
        CodedMessage codedMessage();
    }

    private final String english;
    private final String codes;

    /** Creates a message from its parts; {@code codes} is empty if it has no code. */
    public CodedMessage(String english, String codes) {
        this.english = english;
        this.codes = codes;
    }

    /** Declares a message with a unique code, and a template with the placeholders {0} to {9}. */
    @SuppressWarnings("JdkObsolete") // Java 8 has no alternative
    public static CodedMessage of(String code, String template, Object... arguments) {
        StringBuffer english = new StringBuffer();
        Matcher at = PLACEHOLDER.matcher(template);
        while (at.find()) {
            Object value = arguments[Integer.parseInt(at.group(1))];
            at.appendReplacement(english, Matcher.quoteReplacement(String.valueOf(value)));
        }
        return new CodedMessage(at.appendTail(english).toString(), encode(code, "", arguments));
    }

    /** Returns an exception's message, with the code that it has or that its cause has for it. */
    public static CodedMessage of(Throwable failure) {
        String english = String.valueOf(failure.getMessage());
        if (failure instanceof Source) {
            return ((Source) failure).codedMessage();
        }
        Throwable cause = failure.getCause();
        return cause != null && english.equals(cause.getMessage()) ? of(cause) : plain(english);
    }

    /** Returns a response's remark, which may be empty. */
    public static CodedMessage of(RemotingCommand response) {
        return new CodedMessage(
                orEmpty(response.remark()), orEmpty(response.optionalText(HEADER_FIELD)));
    }

    /** Returns a message without a code. */
    public static CodedMessage plain(String english) {
        return new CodedMessage(english, "");
    }

    /** Returns this message as an error about a field of the HTTP API. */
    public CodedMessage at(String field) {
        return new CodedMessage(english, encode("", field, this));
    }

    /** Returns this message followed by text that is not translated. */
    public CodedMessage append(String suffix) {
        return new CodedMessage(
                english + suffix, codes.isEmpty() ? "" : encode("", "", this, suffix));
    }

    /** Returns the response that refuses a request with this message. */
    public RemotingCommand response(RemotingCommand request, int responseCode) {
        RemotingCommand response = request.response(responseCode, english);
        return codes.isEmpty() || codes.length() > CODES_CHARS_MAX
                ? response
                : response.add(HEADER_FIELD, codes);
    }

    /** Returns the exception that refuses an argument with this message. */
    public IllegalArgumentException illegalArgument() {
        return new IllegalArgumentException(
                english, new WireException(ResponseCode.INVALID_PARAMETER, this));
    }

    public String codes() {
        return codes;
    }

    @Override
    public String toString() {
        return english;
    }

    private static String encode(String code, String field, Object... arguments) {
        StringBuilder out = new StringBuilder(item(code)).append(item(field));
        for (Object argument : arguments) {
            out.append(item(String.valueOf(argument)))
                    .append(
                            item(
                                    argument instanceof CodedMessage
                                            ? ((CodedMessage) argument).codes
                                            : ""));
        }
        return out.toString();
    }

    private static String item(String value) {
        return value.length() + ":" + value;
    }

    private static String orEmpty(@Nullable String text) {
        return text == null ? "" : text;
    }
}
