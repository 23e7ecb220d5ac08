package io.waystation.management.recovery.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.management.core.merge.SiteJson;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Pins the pairing token of feature level 3. Only its key is generated. */
final class SiteTokenTest {
    private static final String JSON =
            """
            {"pairingId":"p","cluster":"c","site":"a","mirror":"b","nodes":["h:1"],\
            "groups":["g1"],"allGroups":true,"witness":"w:1","change":2,"key":%s,"trusted":%s}\
            """;

    @Test
    void readsAndWritesTheLevel3Format(@TempDir Path directory) {
        SiteKeys keys =
                SiteKeys.of(new CertificateIssuer(directory).selfSigned("link", List.of(), 1));
        String json =
                JSON.formatted(
                        SiteJson.write(keys.identityPem()), SiteJson.write(keys.trustedPem()));
        String text =
                "wsp2_"
                        + Base64.getUrlEncoder()
                                .withoutPadding()
                                .encodeToString(json.getBytes(StandardCharsets.UTF_8));
        SiteToken token =
                new SiteToken(
                        "p",
                        "c",
                        "a",
                        "b",
                        List.of("h:1"),
                        List.of("g1"),
                        true,
                        "w:1",
                        2,
                        keys.identityPem(),
                        keys.trustedPem());

        assertEquals(Optional.of(token), SiteToken.parse(text));
        assertEquals(text, token.encode());
        String fromWindows = "\uFEFF" + text.replaceAll(".{76}", "$0\r\n") + "\r\n\r\n";
        assertEquals(Optional.of(token), SiteToken.parse(fromWindows));
        assertEquals(Optional.empty(), SiteToken.parse(text.substring(0, text.length() - 8)));
    }
}
