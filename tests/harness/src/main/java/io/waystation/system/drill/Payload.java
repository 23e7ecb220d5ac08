package io.waystation.system.drill;

import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;

/** Derives message bodies from their keys, so that a corrupted body can be detected. */
final class Payload {
    private static final int CHARACTERS_MIN = 50;
    private static final int CHARACTERS_MAX = 2000;
    private static final RandomGeneratorFactory<RandomGenerator> RANDOM =
            RandomGeneratorFactory.of("L64X128MixRandom");

    private Payload() {}

    static String key(String producer, long sequence) {
        return producer + "-" + sequence;
    }

    /**
     * Returns the body for a key: the key followed by pseudo-random letters. The key's hash code is
     * the random seed.
     */
    static String body(String key) {
        RandomGenerator random = RANDOM.create(key.hashCode());
        StringBuilder body = new StringBuilder(key).append(' ');
        int length = random.nextInt(CHARACTERS_MIN, CHARACTERS_MAX);
        while (body.length() < length) {
            body.append((char) random.nextInt('a', 'z' + 1));
        }
        return body.toString();
    }
}
