package io.waystation.internal.access;

/**
 * A client user and its permissions.
 *
 * @param accessKey the user name
 * @param secretKey the key that signs requests
 * @param isAdministrator whether all requests are allowed, regardless of permissions
 * @param groups permissions on consumer groups, for which only {@link Permission#SUB} applies
 */
public record ClientRights(
        String accessKey,
        String secretKey,
        boolean isAdministrator,
        Permissions topics,
        Permissions groups) {

    /** Returns a description that omits the secret key. */
    @Override
    public String toString() {
        return "ClientRights[" + accessKey + "]";
    }
}
