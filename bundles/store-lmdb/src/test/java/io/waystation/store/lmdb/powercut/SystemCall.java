package io.waystation.store.lmdb.powercut;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A parsed line of {@code strace -xx} output, without the thread id.
 *
 * @param strings all quoted arguments, including those in the vectors of a gathering write
 * @param words the other arguments, excluding vectors
 * @param text the start of the argument list, for error messages
 */
record SystemCall(String name, List<byte[]> strings, List<String> words, long result, String text) {
    private static final int TEXT_MAX = 200;

    static SystemCall parse(String line) {
        int open = line.indexOf('(');
        List<byte[]> strings = new ArrayList<>();
        List<String> words = new ArrayList<>();
        int at = open + 1;
        int depth = 0;
        int word = at;
        for (char c = line.charAt(at); c != ')' || depth > 0; c = line.charAt(++at)) {
            switch (c) {
                case '"' -> {
                    int end = line.indexOf('"', at + 1);
                    strings.add(bytes(line, at + 1, end));
                    at = end;
                    word = at + 1;
                }
                case '[', '{' -> depth++;
                case ']', '}' -> {
                    depth--;
                    word = at + 1;
                }
                case ',' -> {
                    addWord(words, depth, line, word, at);
                    word = at + 1;
                }
                default -> {}
            }
        }
        addWord(words, depth, line, word, at);
        String text = line.substring(open, Math.min(line.length(), open + TEXT_MAX));
        return new SystemCall(line.substring(0, open), strings, words, result(line, at), text);
    }

    private static void addWord(List<String> words, int depth, String line, int from, int to) {
        String word = depth > 0 ? "" : line.substring(from, to).strip();
        if (!word.isEmpty()) {
            words.add(word);
        }
    }

    private static byte[] bytes(String line, int from, int to) {
        byte[] bytes = new byte[(to - from) / 4];
        for (int i = 0; i < bytes.length; i++) {
            // strace prints each byte as four characters, \xhh.
            int at = from + 4 * i;
            bytes[i] =
                    (byte)
                            (HexFormat.fromHexDigit(line.charAt(at + 2)) << 4
                                    | HexFormat.fromHexDigit(line.charAt(at + 3)));
        }
        return bytes;
    }

    /** Parses the result after "= ", or returns -1 if the call never returned. */
    private static long result(String line, int from) {
        int at = line.indexOf("= ", from) + 2;
        int end = line.indexOf(' ', at);
        String number = at < 2 ? "-1" : line.substring(at, end < 0 ? line.length() : end);
        return number.startsWith("?") ? -1 : Long.decode(number);
    }

    /** Returns an argument as a file descriptor, or -1 if it is not a number. */
    int number(int word) {
        return words.isEmpty() || !Character.isDigit(words.get(word).charAt(0))
                ? -1
                : Long.decode(words.get(word)).intValue();
    }

    long lastNumber() {
        return Long.parseLong(words.getLast());
    }

    String string(int index) {
        return new String(strings.get(index), StandardCharsets.UTF_8);
    }

    /** Returns the concatenation of all quoted arguments. */
    byte[] bytes() {
        if (strings.size() == 1) {
            return strings.getFirst();
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        strings.forEach(all::writeBytes);
        return all.toByteArray();
    }

    boolean hasFlag(String flag) {
        return words.stream().anyMatch(word -> List.of(word.split("\\|")).contains(flag));
    }
}
