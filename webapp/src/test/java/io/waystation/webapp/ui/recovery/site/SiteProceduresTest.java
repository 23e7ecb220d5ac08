package io.waystation.webapp.ui.recovery.site;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.recovery.site.Sites;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

final class SiteProceduresTest {
    /** Returns whether a failover is offered for a group whose primary is site a. */
    private static boolean isOffered(String state, String detail, String... running) {
        Sites.Link link =
                new Sites.Link(
                        "g1",
                        "a",
                        "b",
                        1,
                        state,
                        0,
                        0,
                        0,
                        Text.plain(detail),
                        "async",
                        "async",
                        "none",
                        0,
                        Text.EMPTY,
                        0,
                        0,
                        0);
        return SiteProcedures.mayFailOver(
                link,
                Stream.of(running)
                        .map(site ->
                                new Sites.SiteNode(site, "", site + "1", "", true, List.of("g1")))
                        .toList());
    }

    @Test
    void theMirrorIsOfferedOnlyWhenThePrimaryIsLost() {
        assertFalse(isOffered("mirroring", "", "a", "b"));
        assertTrue(isOffered("disconnected", "", "b"));
    }

    @Test
    void thePrimaryIsOfferedOnlyWhileItWaitsForAFailover() {
        assertFalse(isOffered("disconnected", "", "a"));
        assertTrue(
                isOffered("disconnected", "Run 'waystation dr failover --to a --group g1'", "a"));
    }
}
