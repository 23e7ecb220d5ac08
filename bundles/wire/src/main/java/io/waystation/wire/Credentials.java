package io.waystation.wire;

import io.netty.util.concurrent.FastThreadLocal;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The access key and the secret key of a client user, who signs his requests with them. The
 * signature is the HMAC-SHA1 of the values of all fields in the order of their names, then of the
 * body, in base64: as RocketMQ's {@code AclClientRPCHook} makes it. Immutable.
 */
public final class Credentials {

    private static final String ACCESS_KEY = "AccessKey";
    private static final String SIGNATURE = "Signature";
    private static final String ALGORITHM = "HmacSHA1";

    /** Keeps the array by which it reads bodies that are not on the heap. */
    private static final FastThreadLocal<Mac> MAC =
            new FastThreadLocal<Mac>() {
                @Override
                protected Mac initialValue() throws GeneralSecurityException {
                    return Mac.getInstance(ALGORITHM);
                }
            };

    private final String accessKey;
    private final String secretKey;

    /**
     * @throws IllegalArgumentException when one of them is empty
     */
    public Credentials(String accessKey, String secretKey) {
        if (accessKey.isEmpty() || secretKey.isEmpty()) {
            throw new IllegalArgumentException("an access key and a secret key are needed");
        }
        this.accessKey = accessKey;
        this.secretKey = secretKey;
    }

    /**
     * Reads a file like the {@code tools.yml} of RocketMQ's tools, as {@link #text} writes it.
     *
     * @throws IllegalArgumentException when it does not have both keys
     */
    public static Credentials read(Path file) throws IOException {
        return KeysFile.read(file);
    }

    /** What {@link #read} reads: it has the secret key. */
    public String text() {
        return "accessKey: " + accessKey + "\nsecretKey: " + secretKey + "\n";
    }

    /** Who has signed a request, or says so; null when nobody does. */
    public static @Nullable String accessKeyOf(RemotingCommand request) {
        return request.optionalText(ACCESS_KEY);
    }

    public String accessKey() {
        return accessKey;
    }

    public String secretKey() {
        return secretKey;
    }

    /** Signs a request that is complete but for that. */
    public void sign(RemotingCommand request) {
        request.add(ACCESS_KEY, accessKey);
        request.add(SIGNATURE, ByteBuffer.wrap(signature(request)));
    }

    /** Whether a request was signed with this secret key, and is as it was then. */
    public boolean haveSigned(RemotingCommand request) {
        ByteBuffer given = request.optionalBytes(SIGNATURE);
        byte[] signature = new byte[given.remaining()];
        given.get(signature);
        return MessageDigest.isEqual(signature(request), signature);
    }

    private byte[] signature(RemotingCommand request) {
        Mac mac = MAC.get();
        try {
            mac.init(new SecretKeySpec(secretKey.getBytes(StandardCharsets.UTF_8), ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        FieldTable fields = request.fields();
        int signature = fields.find(SIGNATURE);
        for (int field : fields.byName()) {
            if (field != signature) {
                mac.update(fields.bytes(), fields.valueStart(field), fields.valueLength(field));
            }
        }
        for (ByteBuffer part : request.body().nioBuffers()) {
            mac.update(part);
        }
        return Base64.getEncoder().encode(mac.doFinal());
    }

    /** Without the secret key. */
    @Override
    public String toString() {
        return "Credentials[" + accessKey + "]";
    }
}
