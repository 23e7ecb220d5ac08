package io.waystation.system.release;

import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.system.server.Locations;

import java.io.IOException;
import java.nio.file.Path;

/** The releases whose programs and data must keep working. */
enum Released {
    FIRST("fe3234f", 1),
    SECOND("fe6c2e70", 2);

    private final String commit;
    private final int level;

    Released(String commit, int level) {
        this.commit = commit;
        this.level = level;
    }

    /** Returns the highest feature level that the release supports. */
    int level() {
        return level;
    }

    /** Returns whether the release has JMS, TLS, metrics and the other features of level 2. */
    boolean hasLevelTwo() {
        return level >= FeatureLevel.V2.number();
    }

    /** Returns the directory of the fixtures and baselines that the release wrote. */
    Path recorded() {
        return Locations.root().resolve("tests/system/releases/" + commit);
    }

    /**
     * Returns the tree that {@code -Dwaystation.release.COMMIT} names, or builds it from git
     * history.
     */
    Release installed() throws IOException, InterruptedException {
        String given = System.getProperty("waystation.release." + commit, "");
        return given.isEmpty() ? Release.build(commit) : new Release(Path.of(given));
    }
}
