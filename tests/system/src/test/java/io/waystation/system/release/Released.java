package io.waystation.system.release;

import io.waystation.system.server.Locations;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The releases whose homes and backups the current build must open. */
enum Released {
    FIRST("fe3234f", 1),
    SECOND("fe6c2e70", 2),
    THIRD("88fe64c6", 3),
    FOURTH("1755795e", 4),
    FIFTH("e2d22c647", 5),
    SIXTH("a51662087", 6);

    /** The only release that has baselines, and from which a cluster rolls. */
    static final Released LATEST = SIXTH;

    /** The name of {@link #older} as a source of test arguments. */
    static final String OLDER = "io.waystation.system.release.Released#older";

    private final String commit;
    private final int level;

    Released(String commit, int level) {
        this.commit = commit;
        this.level = level;
    }

    /** Returns the releases before the {@link #LATEST}. */
    static Stream<Released> older() {
        return Stream.of(values()).filter(release -> release != LATEST);
    }

    String commit() {
        return commit;
    }

    /** Returns the highest feature level that the release supports. */
    int level() {
        return level;
    }

    /**
     * Returns whether the release supports feature level 2, which adds JMS, TLS and metrics, among
     * other features.
     */
    boolean hasLevelTwo() {
        return level >= 2;
    }

    /** Returns whether the release supports feature level 3, and thus {@link LevelThreeData}. */
    boolean hasLevelThree() {
        return level >= 3;
    }

    /** Returns whether the release supports feature level 4, and thus {@link LevelFourData}. */
    boolean hasLevelFour() {
        return level >= 4;
    }

    /** Returns whether the release supports feature level 5, and thus {@link LevelFiveData}. */
    boolean hasLevelFive() {
        return level >= 5;
    }

    /**
     * Returns whether the release supports feature level 6, and thus {@link PackedBacklog}, {@link
     * ProtocolData} and {@link PriorityData}.
     */
    boolean hasLevelSix() {
        return level >= 6;
    }

    /** Returns the directory of the files that the release wrote. */
    Path recorded() {
        return Locations.root().resolve("tests/system/releases/" + commit);
    }

    /**
     * Returns this release's installation. Uses the directory given by {@code
     * -Dwaystation.release.COMMIT} if that property is set, and otherwise builds the release from
     * the Git history.
     */
    Release installed() throws IOException, InterruptedException {
        String given = System.getProperty("waystation.release." + commit, "");
        return given.isEmpty() ? Release.build(commit) : new Release(Path.of(given));
    }

    /** Returns the jar of this release's sample plugin, which is built from the Git history. */
    Path samplePlugin() throws IOException, InterruptedException {
        return Release.buildSamplePlugin(commit);
    }
}
