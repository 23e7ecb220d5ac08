package io.waystation.management.service;

import io.waystation.controller.DocumentType;
import io.waystation.management.ActionContext;
import io.waystation.management.core.auth.Accounts;
import io.waystation.management.core.auth.ActionGuard;
import io.waystation.management.core.auth.ApiTokens;
import io.waystation.management.core.auth.ExternalUsers;
import io.waystation.management.core.auth.LimitedRoles;
import io.waystation.management.core.auth.ResumeToken;
import io.waystation.management.core.auth.SessionRegistry;
import io.waystation.management.core.auth.Sessions;
import io.waystation.management.core.auth.Users;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.feature.ManagementFeature;
import io.waystation.management.core.feature.NodeServices;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;
import io.waystation.management.recovery.site.Consoles;
import io.waystation.management.security.directory.Directory;
import io.waystation.management.security.directory.LdapSignIn;
import io.waystation.management.security.oidc.OidcConfiguration;
import io.waystation.management.security.oidc.OpenIdConnect;

import java.time.InstantSource;
import java.util.List;

/** Accounts, API tokens, sessions and identity providers. */
final class SignInFeature implements ManagementFeature {

    @Override
    public List<Class<?>> endpoints() {
        return List.of(
                Users.class,
                LimitedRoles.class,
                ApiTokens.class,
                Sessions.class,
                LdapSignIn.class,
                OidcConfiguration.class);
    }

    @Override
    public List<String> securityDocuments() {
        return List.of(
                DocumentType.ACCOUNT.key(),
                DocumentType.API_TOKEN.key(),
                DocumentType.LIMITED_PREFIX,
                "sign-in.",
                Setting.TRUSTED_PROXIES.key());
    }

    @Override
    public void start(NodeServices node) {

        KeyValueCache store = node.get(KeyValueCache.class);
        InstantSource clock = node.get(InstantSource.class);
        Directory directory = node.add(new Directory(store, clock));
        OpenIdConnect openIdConnect = node.add(new OpenIdConnect(store::current, clock));
        node.add(
                new ExternalUsers(
                        List.of(directory, openIdConnect),
                        node.get(ActionGuard.class),
                        node.get(SessionRegistry.class)));
        node.add(new ResumeToken(node.get(LocalNode.class).data(), clock));
        LocalCredentials credentials =
                node.add(
                        new LocalCredentials(
                                node.get(LocalNode.class).data(), node.get(Accounts.class)));
        node.onStarted(credentials::create);
        node.onPoll(credentials::endSetUp);
        node.onStop(credentials::deleteLocalKey);
        node.perUser(
                Users.class,
                user ->
                        new Users(
                                user.get(ActionContext.class),
                                user.get(Accounts.class),
                                stored -> Setting.LOCAL_PASSWORD_RESET.in(stored).equals("on")));
        node.perUser(
                OidcConfiguration.class,
                user ->
                        new OidcConfiguration(
                                user.get(ActionContext.class),
                                store,
                                user.get(Consoles.class)::urls));
    }
}
