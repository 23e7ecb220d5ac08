package io.waystation.launcher.text;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.pattern.MessageConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;

import java.util.List;

/**
 * Escapes control characters in everything that is logged, so that no caller has to. It replaces
 * Logback's standard converters and therefore also covers an operator's own patterns.
 */
public final class LogEscaping {
    private LogEscaping() {}

    /** Installs the converters. Must be called before Logback is configured. Not thread-safe. */
    public static void install() {
        for (String word : List.of("m", "msg", "message")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, EscapedMessage::new);
        }
        for (String word : List.of("ex", "exception", "throwable")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, EscapedThrowable::new);
        }
    }

    private static final class EscapedMessage extends MessageConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return ControlCharacters.escape(String.valueOf(event.getFormattedMessage()));
        }
    }

    private static final class EscapedThrowable extends ThrowableProxyConverter {
        /**
         * Indents the stack trace, so that no line of an exception's message can be mistaken for a
         * separate log entry.
         */
        @Override
        protected String throwableProxyToString(IThrowableProxy throwable) {
            return ControlCharacters.escapeWithinLines(super.throwableProxyToString(throwable))
                    .indent(2);
        }
    }
}
