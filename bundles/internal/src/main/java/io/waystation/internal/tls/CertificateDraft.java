package io.waystation.internal.tls;

import io.waystation.spi.Check;
import io.waystation.spi.text.Text;

import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.regex.Pattern;

/** The content of a certificate that is yet to get its key and signature. Single use. */
final class CertificateDraft {
    /** Certificates are backdated for clients whose clocks are behind. */
    private static final Duration BACKDATING = Duration.ofDays(1);

    private static final int SERIAL_BITS = 128;
    private static final Pattern HOST_NAME =
            Pattern.compile("[*\\p{Alnum}][-\\p{Alnum}]*+(\\.\\p{Alnum}[-\\p{Alnum}]*+)*+");

    private record Content(ASN1ObjectIdentifier id, boolean isCritical, ASN1Encodable value) {}

    private final X500Name subject;
    private final int days;
    private final List<Content> extensions = new ArrayList<>();

    private CertificateDraft(String name, int days) {
        subject = new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(name)).build();
        this.days = days;
    }

    static CertificateDraft ofAuthority(String name, int days) {
        CertificateDraft draft = new CertificateDraft(name, days);
        draft.addCritical(Extension.basicConstraints, new BasicConstraints(true));
        draft.addCritical(
                Extension.keyUsage, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return draft;
    }

    /** Drafts the certificate of a server or client. */
    static CertificateDraft ofEndpoint(String name, Collection<String> hosts, int days) {
        CertificateDraft draft = new CertificateDraft(name, days);
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        GeneralName[] names =
                hosts.stream().map(CertificateDraft::name).toArray(GeneralName[]::new);
        draft.add(Extension.keyUsage, new KeyUsage(KeyUsage.digitalSignature));
        draft.add(Extension.extendedKeyUsage, new ExtendedKeyUsage(purposes));
        if (names.length > 0) {
            draft.add(Extension.subjectAlternativeName, new GeneralNames(names));
        }
        return draft;
    }

    private static GeneralName name(String host) {
        boolean isAddress = CertificateIssuer.isAddress(host);
        Check.input(
                isAddress ? IPAddress.isValid(host) : HOST_NAME.matcher(host).matches(),
                Text.of(
                        "TLS_HOST_INVALID",
                        "Cannot create a certificate: '{0}' is neither a host name nor an IP"
                                + " address",
                        host));
        return new GeneralName(isAddress ? GeneralName.iPAddress : GeneralName.dNSName, host);
    }

    private void add(ASN1ObjectIdentifier id, ASN1Encodable value) {
        extensions.add(new Content(id, false, value));
    }

    private void addCritical(ASN1ObjectIdentifier id, ASN1Encodable value) {
        extensions.add(new Content(id, true, value));
    }

    /**
     * Creates a key, and certifies it with the authority's key or, if that is null, with itself.
     */
    TlsIdentity sign(@Nullable TlsIdentity authority) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair keys = generator.generateKeyPair();
            add(Extension.subjectKeyIdentifier, keyId(keys.getPublic()));
            if (authority == null) {
                return new TlsIdentity(
                        keys.getPrivate(),
                        List.of(certify(keys.getPublic(), subject, keys.getPrivate())));
            }
            X509Certificate parent = authority.certificate();
            add(
                    Extension.authorityKeyIdentifier,
                    new AuthorityKeyIdentifier(keyId(parent).getKeyIdentifier()));
            X500Name issuer = X500Name.getInstance(parent.getSubjectX500Principal().getEncoded());
            List<X509Certificate> chain = new ArrayList<>(authority.chain());
            chain.addFirst(certify(keys.getPublic(), issuer, authority.key()));
            return new TlsIdentity(keys.getPrivate(), chain);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw TlsErrors.of("Cannot create a certificate: %s", e.getMessage());
        }
    }

    private X509Certificate certify(PublicKey key, X500Name issuer, PrivateKey issuerKey)
            throws IOException, GeneralSecurityException {
        Instant now = Instant.now();
        X509v3CertificateBuilder builder =
                new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(SERIAL_BITS, new SecureRandom()),
                        Date.from(now.minus(BACKDATING)),
                        Date.from(now.plus(Duration.ofDays(days))),
                        subject,
                        key);
        for (Content each : extensions) {
            builder.addExtension(each.id, each.isCritical, each.value);
        }
        return Pem.decode(builder.build(new KeySigner(issuerKey)).getEncoded()).getFirst();
    }

    /** Prefers the identifier that a CA states, because clients find the issuer by it. */
    private static SubjectKeyIdentifier keyId(X509Certificate authority)
            throws IOException, GeneralSecurityException {
        byte[] stated = authority.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        return stated == null
                ? keyId(authority.getPublicKey())
                : SubjectKeyIdentifier.getInstance(
                        JcaX509ExtensionUtils.parseExtensionValue(stated));
    }

    private static SubjectKeyIdentifier keyId(PublicKey key) throws GeneralSecurityException {
        return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key);
    }
}
