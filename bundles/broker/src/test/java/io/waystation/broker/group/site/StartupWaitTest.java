package io.waystation.broker.group.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.broker.group.pop.PopFixture;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteStatus;
import io.waystation.spi.GroupName;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Tests how long a restarted primary waits for the other site. */
final class StartupWaitTest extends PopFixture {
    private static final SiteConfiguration PAIRED =
            SiteConfiguration.NONE.with(
                    Map.of("site", "a", "primary", "a", "nodes", "a@a1:1,b@b1:1"));

    @Test
    void byDefaultOnlyTheOtherSiteEndsTheWait() {
        fence().configure(setup(PAIRED));
        group.environment.advanceMs(TimeUnit.DAYS.toMillis(2));
        group.advanceMs(1_000);
        assertEquals(SiteStatus.AWAITING_OTHER_SITE, fence().writeRefusal());

        fence().observe(0, "", "", "");
        assertNull(fence().writeRefusal());
        fence().restartWait();
        assertEquals(SiteStatus.AWAITING_OTHER_SITE, fence().writeRefusal());
    }

    @Test
    void aPrimaryThatWasFrozenWaitsLikeARestartedOne() {
        fence().configure(setup(PAIRED));
        fence().observe(0, "", "", "");
        group.advanceMs(60_000);
        assertNull(fence().writeRefusal());

        group.environment.advanceMs(21_000);
        assertEquals(SiteStatus.AWAITING_OTHER_SITE, fence().writeRefusal());
        group.advanceMs(60_000);
        assertEquals(SiteStatus.AWAITING_OTHER_SITE, fence().writeRefusal());

        fence().observe(0, "", "", "");
        assertNull(fence().writeRefusal());
    }

    @Test
    void anExplicitLimitEndsTheWaitForGood() {
        fence().configure(setup(PAIRED.with("startupWaitMs", "30s")));
        group.advanceMs(29_999);
        assertEquals(SiteStatus.AWAITING_OTHER_SITE, fence().writeRefusal());
        group.environment.advanceMs(1);
        assertNull(fence().writeRefusal());

        fence().reconfigure(setup(PAIRED));
        assertNull(fence().writeRefusal());
    }

    private SiteFence fence() {
        return group.engine.site().fence();
    }

    private static SiteSetup setup(SiteConfiguration configuration) {
        return SiteSetup.of(configuration, new GroupName("g1"));
    }
}
