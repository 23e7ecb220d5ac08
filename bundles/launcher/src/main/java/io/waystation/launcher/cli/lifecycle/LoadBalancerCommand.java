package io.waystation.launcher.cli.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.launcher.cli.Request;
import io.waystation.launcher.cli.RequestCommand;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code waystation cluster load-balancer} command. Not thread-safe. */
@Command(
        name = "load-balancer",
        description = {
            "Shows what a TCP load balancer needs to give clients a stable address.",
            "Once it runs, set group.NAME.publishedAddress with 'waystation config set'."
        })
@Request(
        route = "GET /cluster/load-balancer",
        unsent = "haproxy",
        rows = "listeners",
        columns = {"name", "port", "otherPorts", "healthCheck", "targets"})
final class LoadBalancerCommand extends RequestCommand {
    @Option(names = "--haproxy", description = "Prints a configuration file for HAProxy.")
    boolean haproxy;

    @Option(
            names = "--bind",
            paramLabel = "IP",
            description = "Address on which HAProxy listens. Default: all IPv4 addresses.")
    @Nullable String bind;

    @Option(
            names = "--proxy-protocol",
            description = "Passes each client's address on to the nodes.")
    boolean proxyProtocol;

    @Override
    protected void show(JsonNode plan) {
        if (isJson()) {
            out().println(plan);
        } else if (haproxy) {
            out().print(plan.path("haproxy").asText());
        } else {
            super.show(plan);
            plan.path("notes").forEach(note -> err().println(note.asText()));
            err().flush();
        }
        out().flush();
    }
}
