package io.waystation.client;

import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.util.Calendar;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Generates client ids and message ids. Message ids use RocketMQ's format, so that its tools can
 * extract their timestamp. A message id is 32 hex characters that encode the host address (4
 * bytes), the process id (2 bytes), a random number (4 bytes), the milliseconds since the start of
 * the month (4 bytes) and a counter (2 bytes).
 */
final class ClientIds {

    private static final char[] HEX = "0123456789ABCDEF".toCharArray();
    private static final int CHARS = 32;
    private static final int PREFIX_CHARS = 20;

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final byte[] ADDRESS = localAddress();
    private static final int PROCESS = processId();
    private static final char[] PREFIX = prefix();
    private static final AtomicInteger COUNT = new AtomicInteger(RANDOM.nextInt());

    private static volatile long monthStartMs;
    private static volatile long monthEndMs;

    private ClientIds() {}

    /** Returns a new client id of the form {@code address@process#random}. */
    static String clientId() {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < ADDRESS.length; i++) {
            text.append(i == 0 ? "" : ".").append(ADDRESS[i] & 0xff);
        }
        long random = RANDOM.nextLong() & Long.MAX_VALUE;
        return text.append('@').append(PROCESS).append('#').append(random).toString();
    }

    /** Returns a new message id. Thread-safe. */
    static String messageId(long nowMs) {
        if (nowMs >= monthEndMs || nowMs < monthStartMs) {
            updateMonth(nowMs);
        }
        char[] text = new char[CHARS];
        System.arraycopy(PREFIX, 0, text, 0, PREFIX_CHARS);
        putHex(text, PREFIX_CHARS, (int) (nowMs - monthStartMs), 8);
        putHex(text, PREFIX_CHARS + 8, COUNT.getAndIncrement(), 4);
        return new String(text);
    }

    private static synchronized void updateMonth(long nowMs) {
        Calendar month = Calendar.getInstance(TimeZone.getDefault());
        month.setTimeInMillis(nowMs);
        month.set(Calendar.DAY_OF_MONTH, 1);
        month.set(Calendar.HOUR_OF_DAY, 0);
        month.set(Calendar.MINUTE, 0);
        month.set(Calendar.SECOND, 0);
        month.set(Calendar.MILLISECOND, 0);
        monthStartMs = month.getTimeInMillis();
        month.add(Calendar.MONTH, 1);
        monthEndMs = month.getTimeInMillis();
    }

    private static char[] prefix() {
        char[] text = new char[PREFIX_CHARS];
        int address = 0;
        for (byte b : ADDRESS) {
            address = address << 8 | (b & 0xff);
        }
        putHex(text, 0, address, 8);
        putHex(text, 8, PROCESS, 4);
        putHex(text, 12, RANDOM.nextInt(), 8);
        return text;
    }

    /** Writes the low bits of {@code value} as {@code digits} hex digits. */
    private static void putHex(char[] text, int at, int value, int digits) {
        for (int i = 0; i < digits; i++) {
            text[at + i] = HEX[(value >>> (4 * (digits - 1 - i))) & 0xf];
        }
    }

    private static byte[] localAddress() {
        try {
            byte[] address = InetAddress.getLocalHost().getAddress();
            if (address.length == Integer.BYTES) {
                return address;
            }
        } catch (UnknownHostException e) {
            // The host name does not resolve. Fall back to a random address, so that this host's
            // ids still differ from those of other hosts.
        }
        byte[] random = new byte[Integer.BYTES];
        RANDOM.nextBytes(random);
        return random;
    }

    private static int processId() {
        String name = ManagementFactory.getRuntimeMXBean().getName();
        try {
            return Integer.parseInt(name.substring(0, Math.max(0, name.indexOf('@'))));
        } catch (NumberFormatException e) {
            return RANDOM.nextInt() >>> 1;
        }
    }
}
