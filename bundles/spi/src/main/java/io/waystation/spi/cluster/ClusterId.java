package io.waystation.spi.cluster;

import io.waystation.spi.Check;

import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The permanent, randomly generated identity of a cluster or a standalone node.
 *
 * @param value 1 to 64 ASCII letters, digits and hyphens
 */
public record ClusterId(String value) {

    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9-]{1,64}");

    public ClusterId {
        Check.input(
                VALID.matcher(value).matches(),
                "A cluster id must consist of 1 to 64 letters, digits and hyphens");
    }

    /** Generates an id of 128 random bits. */
    public static ClusterId generate(RandomGenerator random) {
        return new ClusterId(new UUID(random.nextLong(), random.nextLong()).toString());
    }

    @Override
    public String toString() {
        return value;
    }
}
