package io.waystation.launcher.text;

import org.jspecify.annotations.Nullable;

import java.io.PrintWriter;
import java.io.Writer;

/** Escapes command output on a terminal, and leaves piped output unchanged. Stateless. */
public final class Terminal {
    private Terminal() {}

    /** Returns whether standard output is a terminal, as detected by {@code bin/waystation}. */
    public static boolean isAttached() {
        return Boolean.getBoolean("waystation.terminal");
    }

    /**
     * Converts a value to text. If the output is a terminal, control characters are escaped so that
     * the text takes one line.
     */
    public static String oneLine(@Nullable Object value) {
        String text = String.valueOf(value);
        return isAttached() ? ControlCharacters.escape(text) : text;
    }

    /**
     * Returns an unbuffered writer that escapes control sequences if the output is a terminal.
     * Otherwise returns {@code out} itself.
     */
    public static PrintWriter guard(PrintWriter out) {
        return isAttached() ? new PrintWriter(new EscapingWriter(out), true) : out;
    }

    private static final class EscapingWriter extends Writer {
        private final PrintWriter out;

        EscapingWriter(PrintWriter out) {
            this.out = out;
        }

        @Override
        public void write(char[] characters, int offset, int length) {
            out.write(ControlCharacters.escapeWithinLines(new String(characters, offset, length)));
        }

        @Override
        public void flush() {
            out.flush();
        }

        @Override
        public void close() {
            out.close();
        }
    }
}
