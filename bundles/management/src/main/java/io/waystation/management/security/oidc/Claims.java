package io.waystation.management.security.oidc;

import com.nimbusds.jwt.JWTClaimsSet;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads claims by a path such as {@code realm_access.roles}. */
final class Claims {
    private Claims() {}

    /**
     * Returns the strings of a claim: itself, the elements of an array, or the keys of an object.
     * Returns empty if the claim is absent.
     */
    static Optional<List<String>> strings(Map<?, ?> claims, String path) {
        return Optional.ofNullable(find(claims, path))
                .map(value ->
                        switch (value) {
                            case Collection<?> array -> array;
                            case Map<?, ?> object -> object.keySet();
                            default -> List.of(value);
                        })
                .map(values ->
                        values.stream()
                                .filter(String.class::isInstance)
                                .map(String.class::cast)
                                .toList());
    }

    /** Returns a claim if it is a string that is not blank. */
    static Optional<String> string(Map<?, ?> claims, String path) {
        return find(claims, path) instanceof String text && !text.isBlank()
                ? Optional.of(text)
                : Optional.empty();
    }

    static boolean hasAny(JWTClaimsSet claims, String... names) {
        return Stream.of(names).anyMatch(name -> claims.getClaim(name) != null);
    }

    /** Tries each dot as a separator, because names such as URLs contain dots themselves. */
    private static @Nullable Object find(Map<?, ?> claims, String path) {
        Object found = claims.get(path);
        for (int dot = path.indexOf('.');
                found == null && dot >= 0;
                dot = path.indexOf('.', dot + 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = find(nested, path.substring(dot + 1));
            }
        }
        return found;
    }
}
