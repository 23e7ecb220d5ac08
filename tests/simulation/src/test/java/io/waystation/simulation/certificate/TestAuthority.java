package io.waystation.simulation.certificate;

import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;

import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;

import javax.security.auth.x500.X500Principal;

/** A CA that issues certificates and revocation lists within the test's process. */
record TestAuthority(TlsIdentity identity) {
    private static final Duration YEAR = Duration.ofDays(365);

    static TestAuthority root(String name, Extension... extensions) throws Exception {
        return new TestAuthority(create("CN=" + name, null, true, YEAR, extensions));
    }

    TestAuthority intermediate(String name) throws Exception {
        return new TestAuthority(create("CN=" + name, identity, true, YEAR));
    }

    TlsIdentity issue(String user, Extension... extensions) throws Exception {
        return create("CN=" + user + ",O=Example", identity, false, YEAR, extensions);
    }

    TlsIdentity issueExpired(String user) throws Exception {
        return create("CN=" + user, identity, false, Duration.ofDays(-1));
    }

    private static TlsIdentity create(
            String subject,
            @Nullable TlsIdentity issuer,
            boolean isAuthority,
            Duration left,
            Extension... extensions)
            throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        X500Principal name = new X500Principal(subject);
        X509v3CertificateBuilder builder =
                new JcaX509v3CertificateBuilder(
                        issuer == null ? name : issuer.certificate().getSubjectX500Principal(),
                        new BigInteger(150, new SecureRandom()),
                        Date.from(Instant.now().minus(YEAR)),
                        Date.from(Instant.now().plus(left)),
                        name,
                        keys.getPublic());
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority));
        for (Extension each : extensions) {
            builder.addExtension(each);
        }
        List<X509Certificate> chain = new ArrayList<>(issuer == null ? List.of() : issuer.chain());
        chain.addFirst(
                new JcaX509CertificateConverter()
                        .getCertificate(
                                builder.build(
                                        new JcaContentSignerBuilder("SHA256withECDSA")
                                                .build(
                                                        issuer == null
                                                                ? keys.getPrivate()
                                                                : issuer.key()))));
        return new TlsIdentity(keys.getPrivate(), chain);
    }

    /** Returns a DER list that is valid for a day from the given time. */
    byte[] revoke(Instant issued, TlsIdentity... revoked) throws Exception {
        return revoke(issued, List.of(), revoked);
    }

    byte[] revoke(Instant issued, List<Extension> extensions, TlsIdentity... revoked)
            throws Exception {
        X509v2CRLBuilder builder =
                new JcaX509v2CRLBuilder(identity.certificate(), Date.from(issued));
        builder.setNextUpdate(Date.from(issued.plus(Duration.ofDays(1))));
        for (Extension each : extensions) {
            builder.addExtension(each);
        }
        for (TlsIdentity each : revoked) {
            builder.addCRLEntry(
                    each.certificate().getSerialNumber(),
                    Date.from(issued),
                    CRLReason.keyCompromise);
        }
        return builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(identity.key()))
                .getEncoded();
    }

    byte[] pem() {
        return pem(identity);
    }

    static byte[] pem(TlsIdentity identity) {
        return Pem.of(identity.chain()).getBytes(StandardCharsets.US_ASCII);
    }
}
