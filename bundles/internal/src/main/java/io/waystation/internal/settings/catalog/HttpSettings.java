package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.FilePath;
import io.waystation.spi.settings.ValueType.Flag;
import io.waystation.spi.settings.ValueType.Host;
import io.waystation.spi.settings.ValueType.Port;
import io.waystation.spi.settings.ValueType.Secret;

import java.util.List;

/** The settings for the HTTP listener that serves the console and the API. */
final class HttpSettings {

    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "console.address",
                            new Host(true),
                            "",
                            "Address on which the console listens; 0.0.0.0 listens on all"
                                    + " addresses. The console uses HTTPS unless the address is"
                                    + " loopback. If empty, bind.address is used."),
                    Setting.node(
                            "console.port",
                            new Port(),
                            8180,
                            "Port of the console and the HTTP API."),
                    Setting.node(
                            "console.tls",
                            new Flag(),
                            false,
                            "Whether the console uses HTTPS on loopback as well."),
                    Setting.node(
                            "console.tls.keystore",
                            new FilePath(),
                            "",
                            "Key store (PKCS #12 or JKS) with the console's key and certificate,"
                                    + " relative to the node's home. If empty, the node generates a"
                                    + " certificate in data/console-tls."),
                    Setting.node(
                            "console.tls.passwordFile",
                            new FilePath(),
                            "",
                            "File whose first line is the password of console.tls.keystore and of"
                                    + " its key, relative to the node's home."),
                    Setting.node(
                            "console.insecure",
                            new Flag(),
                            false,
                            "Whether the console serves plain HTTP to other machines. Enable it"
                                    + " only on a trusted network or behind a proxy that terminates"
                                    + " TLS."),
                    Setting.node(
                            "api.enabled",
                            new Flag(),
                            true,
                            "Whether a node without the console role serves the HTTP API, metrics"
                                    + " and health checks. It uses the console's address and TLS"
                                    + " settings."),
                    Setting.node(
                            "api.port",
                            new Port(),
                            8179,
                            "Port of the HTTP API on a node without the console role. If the port"
                                    + " is in use, the node logs a warning and starts without it."),
                    Setting.node(
                            "metrics.openToLoopback",
                            new Flag(),
                            false,
                            "Whether direct requests from this machine may read /metrics without a"
                                + " token. So can then the clients of a local proxy that adds no"
                                + " forwarding header."),
                    Setting.node(
                            "metrics.token",
                            new Secret(),
                            "",
                            "Bearer token that may read /metrics and nothing else, for an"
                                    + " installation that cannot create an API token first."));

    private HttpSettings() {}
}
