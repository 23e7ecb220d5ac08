package io.waystation.console;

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
        begin(node, zone);
        browser.click("#next");
        browser.click("#strategy vaadin-radio-button:nth-of-type(2)");
        showChanges();
        Path keys =
                Files.writeString(
                        hosts.home(node).resolveSibling(node + ".keys"),
                        browser.text("#first-keys"));
        browser.click("#next");
        browser.seePath("/welcome");
        hosts.await(node, "cluster topology", topology -> topology.path("groups").size() == 1);
        return Credentials.read(keys);
    }

    /**
     * Joins a node to the cluster of a member, whose console the browser shows before and after.
     */
    void join(String node, String zone, String member) {
        browser.go("/nodes");
        browser.click("#invite");
        String token = browser.areaText("#invitation");
        begin(node, zone);
        browser.typeArea("#invitation", token);
        showChanges();
        browser.click("#next");
        hosts.await(
                member,
                "cluster topology",
                topology -> topology.findValuesAsText("id").contains(node));
        browser.moveTo(hosts.consoleUrl(member));
    }

    private void begin(String node, String zone) {
        browser.moveTo(hosts.consoleUrl(node));
        ConsoleNode.setUp(browser, hosts.home(node));
        browser.type("#node-name", node);
        browser.type("#node-zone", zone);
        browser.click("#next");
        browser.type("#node-address", NamedHosts.hostName(node));
    }

    private void showChanges() {
        browser.click("#next");
        browser.seeText("#changes", "cluster.nodes = ");
    }
}
