package io.waystation.management.recovery.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.core.merge.SiteJson;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tests how the sites resolve concurrent changes, and pins the formats of feature level 3. */
final class SiteLedgerTest {
    private static final String CHANGE =
            """
            {"number":1,"site":"a","kind":"SETTINGS","values":{"dr.witness":"w:1"},"step":1,\
            "forced":false}\
            """;
    private static final String STAMPS =
            "{\"dr.mode\":{\"value\":\"sync\",\"time\":5,\"site\":\"a\"}}";
    private static final String MESSAGE =
            """
            {"kind":"EXCHANGE","sender":{"pairingId":"p","site":"a","cluster":"c",\
            "changeable":true,"standalone":false,"change":%s,"stamps":%s,\
            "settings":{"dr.site":"a"},"nodes":{"n1":"h:1"},"lagging":["n2"],"groups":["g1"],\
            "deletedGroups":["g2"],"issuers":"pem","problems":[],\
            "consoles":{"n1":"https://h:2"}},"number":0}\
            """
                    .formatted(CHANGE, STAMPS);

    @Test
    void readsAndWritesTheLevel3Formats() {
        SiteMessage message = SiteJson.read(MESSAGE, SiteMessage.class);
        assertEquals(MESSAGE, SiteJson.write(message));
        assertEquals(
                Map.of(
                        "CHANGE",
                        CHANGE,
                        "STAMPS",
                        "{\"byKey\":" + STAMPS + "}",
                        "takeoverSuspended",
                        "true"),
                site("b").merge(message.sender()).configuration().progress());
    }

    @Test
    void bothSitesChooseTheSameOfTwoConcurrentProposalsBeforeEitherHasAnEffect() {
        SiteChange atA = witness("a", "w:1");
        SiteChange atB = witness("b", "v:1");
        SiteLedger a = site("a").adopt(atA).adopt(atB);
        SiteLedger b = site("b").adopt(atB).adopt(atA);

        assertEquals(atA, a.change());
        assertEquals(atA, b.change());
        assertEquals(site("b").configuration().settings(), b.configuration().settings());
        assertFalse(b.configuration().isTakeoverSuspended());
    }

    @Test
    void witnessChangesOnlyWhileTakeoverIsSuspendedAndLateStepsAreIgnored() {
        SiteChange suspend = witness("a", "w:1").advance();
        SiteLedger suspended = site("b").adopt(suspend);
        assertTrue(suspended.configuration().isTakeoverSuspended());
        assertEquals(Optional.empty(), suspended.configuration().witness());

        SiteLedger applied = suspended.adopt(suspend.advance());
        assertTrue(applied.configuration().isTakeoverSuspended());
        assertEquals(Optional.of("w:1"), applied.configuration().witness());

        SiteLedger done = applied.adopt(suspend.advance().advance());
        assertFalse(done.configuration().isTakeoverSuspended());
        assertEquals(done, done.adopt(suspend));
    }

    @Test
    void forcedChangeReplacesAProposalThatItsSiteNeverSaw() {
        SiteChange forced =
                SiteChange.NONE.force("b", SiteChange.Kind.SETTINGS, Map.of("dr.groups", "g1"));
        SiteLedger a = site("a").adopt(witness("a", "w:1")).adopt(forced);

        assertEquals(List.of("g1"), a.configuration().groups());
        assertEquals(forced, site("b").adopt(forced).adopt(witness("a", "w:1")).change());
    }

    @Test
    void laterSettingWinsEvenIfItsSitesClockIsBehind() {
        SiteLedger a = site("a").stamp(Map.of("dr.mode", "sync"), 9_000);
        SiteLedger b = site("b").adopt(a.stamps()).stamp(Map.of("dr.mode", "async"), 1_000);

        assertEquals("async", a.adopt(b.stamps()).configuration().text("dr.mode"));
        assertEquals(b, b.adopt(a.stamps()));
    }

    @Test
    void continuingAloneDuringAnUnpairingLeavesBothSitesInOneMode() {
        Map<String, String> sync =
                Map.of("dr.mode", "sync", "dr.mode.g2", "async", "dr.mode.g3", "sync");
        SiteChange proposed = SiteChange.NONE.propose("a", SiteChange.Kind.UNPAIR, Map.of());
        SiteLedger ahead = site("a").withSettings(sync).adopt(proposed.advance());
        SiteLedger behind = site("b").withSettings(sync).adopt(proposed);

        assertFollows(ahead, behind);
        assertFollows(behind, ahead);
    }

    private static void assertFollows(SiteLedger lost, SiteLedger survivor) {
        // The command may be repeated.
        SiteLedger alone =
                Separation.dropWitness(Separation.dropWitness(survivor, Map.of()), Map.of());
        SiteConfiguration returned = lost.adopt(alone.change()).configuration();
        for (String key : List.of(SiteConfiguration.MODE, SiteConfiguration.GROUP_MODES)) {
            assertEquals(survivor.configuration().text(key), alone.configuration().text(key));
            assertEquals(survivor.configuration().text(key), returned.text(key));
        }
    }

    private static SiteChange witness(String origin, String address) {
        return SiteChange.NONE.propose(
                origin, SiteChange.Kind.SETTINGS, Map.of("dr.witness", address));
    }

    private static SiteLedger site(String name) {
        return new SiteLedger(
                SiteConfiguration.NONE.with(
                        Map.of("site", name, "primary", "a", "nodes", "a@h:1,b@h:2")));
    }
}
