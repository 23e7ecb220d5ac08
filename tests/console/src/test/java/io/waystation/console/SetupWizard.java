package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.Credentials;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A page object through which tests set up newly started nodes. It accepts the wizard's proposal to
 * enable TLS and access control.
 */
record SetupWizard(NamedHosts hosts, Browser browser) {
    /** Makes a node a cluster, and returns the application keys that the wizard shows. */
    Credentials createCluster(String node, String zone) throws IOException {
        browser.moveTo(hosts.consoleUrl(node));
        ConsoleNode.setUp(browser, hosts.home(node));
        browser.type("#node-name", node);
        browser.type("#node-zone", zone);
        browser.click("#next");
        browser.type("#node-address", NamedHosts.hostName(node));
        browser.click("#next");
        browser.see("#strategy");
        browser.click("#next");
        return saveCluster(node, "/welcome");
    }

    /** Completes the wizard's last step, and waits for the page that follows the restart. */
    Credentials saveCluster(String node, String nextPath) throws IOException {
        browser.seeText("#changes", "cluster.nodes = ");
        Path keys =
                Files.writeString(
                        hosts.home(node).resolveSibling(node + ".keys"),
                        browser.text("#first-keys"));
        browser.click("#next");
        browser.seePath(nextPath);
        browser.seeGone("#restarts");
        hosts.await(node, "cluster topology", topology -> topology.path("groups").size() == 1);
        return Credentials.read(keys);
    }

    /**
     * Joins a node to the cluster of a member, whose console the browser shows before and after.
     */
    void join(String node, String zone, String member) {
        String token = copyJoinToken();
        enterSecrets(node, token);
        browser.click("#next");
        enterNode(node, zone, NamedHosts.hostName(node));
        awaitJoin(node, member);
    }

    /** Copies a new join token to the clipboard, and returns it. */
    String copyJoinToken() {
        browser.go("/nodes");
        browser.click("#add-node");
        browser.click("#create-join-token");
        String token = browser.areaText("#join-token");
        browser.click("#copy-join-token");
        browser.seeText("#copy-join-token", "Copied");
        return token;
    }

    /** Opens a new node's join page, and enters its setup code and the copied join token. */
    void enterSecrets(String node, String copiedToken) {
        browser.moveTo(hosts.consoleUrl(node));
        browser.go("/");
        browser.click("#join-cluster");
        browser.paste("#join-token");
        assertEquals(copiedToken, browser.areaText("#join-token"));
        browser.type("#code", ConsoleNode.setupCode(hosts.home(node)));
    }

    void enterNode(String name, String zone, String address) {
        browser.type("#node-name", name);
        browser.type("#node-zone", zone);
        browser.type("#node-address", address);
    }

    /** Submits the join page, and returns to the member's Add node page once the node is there. */
    void awaitJoin(String node, String member) {
        browser.click("#join");
        browser.seeText("#outcome", "This node has joined the cluster");
        hosts.await(
                member,
                "cluster topology",
                topology -> topology.findValuesAsText("id").contains(node));
        browser.moveTo(hosts.consoleUrl(member));
        browser.go("/add-node");
        browser.seeText("#progress-" + node, "joined");
    }
}
