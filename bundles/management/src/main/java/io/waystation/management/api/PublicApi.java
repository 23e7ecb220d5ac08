package io.waystation.management.api;

import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.Role;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.service.Management;
import io.waystation.management.service.Operator;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** The HTTP routes that require no role, such as initial setup and sign-in. */
record PublicApi(
        Management management, Routes routes, SessionTokens tokens, String token, String address) {

    record SignedIn(String token, @Nullable Role role, List<String> limitedRoles) {}

    @Endpoint(route = "GET /openapi.json", action = "", summary = "Returns this document")
    Object openApi() {
        return routes.document();
    }

    @Endpoint(
            route = "POST /set-up",
            action = "",
            summary =
                    "Creates the first administrator with the node's setup code, and signs in; with"
                            + " keys, also creates that client user and turns access control on")
    SignedIn setUp(
            @Default("") String code,
            @Default("") String name,
            @Default("") String password,
            @Default("") String accessKey,
            @Default("") String secretKey) {
        return begin(
                management.setUp(
                        code,
                        name,
                        password,
                        management.initialAccess(accessKey, secretKey),
                        address));
    }

    @Endpoint(route = "POST /session", action = "", summary = "Signs in and returns a bearer token")
    SignedIn signIn(
            @Default("") String name, @Default("") String password, @Nullable String localKey) {
        return begin(
                localKey == null
                        ? management.signIn(name, password, address)
                        : management.signInLocally(localKey, address));
    }

    @Endpoint(route = "DELETE /session", action = "", summary = "Signs out")
    void signOut() {
        tokens.end(token);
    }

    private SignedIn begin(Operator operator) {
        Grant grant = operator.grant();
        return new SignedIn(tokens.begin(operator), grant.role(), grant.limitedRoles());
    }
}
