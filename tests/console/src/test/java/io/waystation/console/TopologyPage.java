package io.waystation.console;

/** A page object through which tests operate the console's Topology view. */
record TopologyPage(Browser browser) {
    void createGroup(String name, String strategy) {
        browser.go("/topology");
        browser.click("#create-broker-group");
        browser.type("#name", name);
        browser.choose("#strategy", strategy);
        submit(name + " with strategy " + strategy, "Broker group created");
        press("#groups", name, "#spread-topics");
        submit("Add topic orders to " + name, "Topics added");
    }

    void press(String grid, String row, String button) {
        browser.go("/topology");
        browser.clickCell(grid, row);
        browser.click(button);
    }

    void submit(String preview, String result) {
        browser.seeText("#preview", preview);
        browser.click("#submit");
        browser.until("a result", () -> !browser.notifications().isEmpty());
        if (!browser.notifications().contains(result)) {
            throw new AssertionError(
                    "Expected '" + result + "', but got: " + browser.notifications());
        }
    }
}
