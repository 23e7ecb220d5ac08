package io.waystation.broker.floating;

import io.waystation.internal.route.FloatingAddress;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * Manages addresses with {@code ip} (iproute2) and {@link Arping}. Requires {@code CAP_NET_ADMIN}
 * and {@code CAP_NET_RAW}. Not thread-safe.
 */
final class LinuxAddresses implements HostAddresses {
    /**
     * The lifetime of an added address, in seconds. If this process is killed or frozen and stops
     * renewing the address, the kernel removes it after this time.
     */
    private static final String LIFETIME_S = "3";

    private static final int HOST_PREFIX = 32;
    private static final long COMMAND_TIMEOUT_S = 2;

    private final Arping arping = new Arping("arping");

    @Override
    public void hold(FloatingAddress address) throws IOException {
        await(
                start(
                        "ip",
                        "address",
                        "replace",
                        address.host() + "/32",
                        "dev",
                        device(address),
                        "valid_lft",
                        LIFETIME_S,
                        "preferred_lft",
                        "0"));
    }

    @Override
    public void announce(FloatingAddress address) throws IOException {
        arping.announce(device(address), address.host());
    }

    @Override
    public void release(FloatingAddress address) throws IOException {
        arping.stop();
        await(start("ip", "address", "delete", address.host() + "/32", "dev", device(address)));
    }

    /** Returns the interface whose subnet contains the address. */
    private static String device(FloatingAddress address) throws IOException {
        int wanted = bits(Inet4Address.ofLiteral(address.host()));
        String found = null;
        for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
            for (InterfaceAddress own : device.getInterfaceAddresses()) {
                int prefix = own.getNetworkPrefixLength();
                if (!(own.getAddress() instanceof Inet4Address ipv4) || prefix == HOST_PREFIX) {
                    continue;
                }
                if (bits(ipv4) == wanted) {
                    throw new IOException("it is a permanent address of " + device.getName());
                }
                if (Integer.numberOfLeadingZeros(bits(ipv4) ^ wanted) >= prefix) {
                    found = device.getName();
                }
            }
        }
        if (found == null) {
            throw new IOException("no network interface is in its subnet");
        }
        return found;
    }

    private static int bits(Inet4Address address) {
        return ByteBuffer.wrap(address.getAddress()).getInt();
    }

    private static Process start(String... command) throws IOException {
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static void await(Process process) throws IOException {
        try {
            if (!process.waitFor(COMMAND_TIMEOUT_S, TimeUnit.SECONDS)) {
                throw new IOException("ip timed out");
            }
            if (process.exitValue() != 0) {
                throw new IOException(
                        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                                .strip());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroyForcibly();
        }
    }
}
