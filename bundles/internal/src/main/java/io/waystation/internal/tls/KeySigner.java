package io.waystation.internal.tls;

import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.DefaultSignatureAlgorithmIdentifierFinder;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.interfaces.EdECKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Objects;

/**
 * Signs one certificate with the JDK's algorithms. Bouncy Castle's own signer would triple the
 * embedded part of that library.
 */
final class KeySigner implements ContentSigner {
    private static final String PSS = "RSASSA-PSS";
    private static final PSSParameterSpec PSS_DEFAULTS =
            new PSSParameterSpec(
                    "SHA-384",
                    "MGF1",
                    MGF1ParameterSpec.SHA384,
                    48,
                    PSSParameterSpec.TRAILER_FIELD_BC);

    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private final Signature signature;
    private final AlgorithmIdentifier algorithm;

    KeySigner(PrivateKey key) throws GeneralSecurityException, IOException {
        String name =
                key instanceof EdECKey edwards
                        ? edwards.getParams().getName()
                        : switch (key.getAlgorithm()) {
                            case "EC" -> "SHA384withECDSA";
                            case "RSA" -> "SHA384withRSA";
                            case "DSA" -> "SHA256withDSA";
                            default -> key.getAlgorithm();
                        };
        signature = Signature.getInstance(name);
        if (name.equals(PSS)) {
            signature.setParameter(Objects.requireNonNullElse(key.getParams(), PSS_DEFAULTS));
            algorithm =
                    new AlgorithmIdentifier(
                            PKCSObjectIdentifiers.id_RSASSA_PSS,
                            ASN1Primitive.fromByteArray(signature.getParameters().getEncoded()));
        } else {
            algorithm = new DefaultSignatureAlgorithmIdentifierFinder().find(name);
        }
        signature.initSign(key);
    }

    @Override
    public AlgorithmIdentifier getAlgorithmIdentifier() {
        return algorithm;
    }

    @Override
    public OutputStream getOutputStream() {
        return content;
    }

    @Override
    public byte[] getSignature() {
        try {
            signature.update(content.toByteArray());
            return signature.sign();
        } catch (SignatureException e) {
            throw TlsErrors.of("Cannot sign a certificate: %s", e.getMessage());
        }
    }
}
