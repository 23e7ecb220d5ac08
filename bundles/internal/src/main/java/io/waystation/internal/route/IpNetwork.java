package io.waystation.internal.route;

import java.net.InetAddress;
import java.util.Arrays;

/**
 * A range of IPv4 or IPv6 addresses. Immutable.
 *
 * @param bits the number of leading bits of {@code address} that all addresses of the range share
 */
public record IpNetwork(InetAddress address, int bits) {

    /** Returns whether an address is in this range. An address of the other family never is. */
    public boolean contains(InetAddress candidate) {
        byte[] own = address.getAddress();
        byte[] other = candidate.getAddress();
        if (other.length != own.length) {
            return false;
        }
        int fullBytes = bits / Byte.SIZE;
        int remainingBits = bits % Byte.SIZE;
        return Arrays.equals(own, 0, fullBytes, other, 0, fullBytes)
                && (remainingBits == 0
                        || (own[fullBytes] ^ other[fullBytes]) >> (Byte.SIZE - remainingBits) == 0);
    }
}
