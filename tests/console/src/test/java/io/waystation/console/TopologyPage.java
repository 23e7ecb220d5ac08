package io.waystation.console;

/** A page object through which tests operate the Nodes and Broker groups views. */
record TopologyPage(Browser browser) {
    void createGroup(String name, String strategy) {
        browser.go("/broker-groups");
        browser.click("#create-broker-group");
        browser.type("#name", name);
        browser.choose("#strategy", strategy);
        submit(name + " with strategy " + strategy, "Broker group created");
        onGroup(name, "spread-topics");
        submit("Add topic orders to " + name, "Topics added");
    }

    /** Runs an action on the row of a group. */
    void onGroup(String group, String action) {
        browser.go("/broker-groups");
        browser.rowAction("#broker-groups", group, action);
    }

    /**
     * Runs an action on the row of a node. It uses the page's second URL, which bookmarks may have.
     */
    void onNode(String node, String action) {
        browser.go("/topology");
        browser.rowAction("#nodes", node, action);
    }

    void submit(String preview, String result) {
        browser.seeText("#preview", preview);
        browser.click("#submit");
        browser.until("a result", () -> !browser.notifications().isEmpty());
        if (!ShownText.contains(browser.notifications(), result)) {
            throw new AssertionError(
                    "Expected '" + result + "', but got: " + browser.notifications());
        }
    }
}
