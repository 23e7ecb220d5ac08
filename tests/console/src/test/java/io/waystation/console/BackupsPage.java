package io.waystation.console;

import io.waystation.system.server.SeaweedServer;

import java.io.IOException;
import java.nio.file.Files;

/** A page object through which tests back up to an encrypted bucket, and restore from it. */
record BackupsPage(Browser browser, SeaweedServer s3) {
    private static final String LOCATION = "s3://" + SeaweedServer.BUCKET + "/shop";
    private static final String PASSPHRASE = "a passphrase for the test";

    /** Saves a schedule, and waits for its first backup. */
    void schedule() throws IOException {
        browser.go("/backups");
        browser.click("#schedule-backups");
        enterBucket();
        browser.type("#target-passphrase", PASSPHRASE);
        browser.type("#schedule-repeated", PASSPHRASE);
        browser.click("#submit");
        browser.seeText("#backup-groups", "verified");
        browser.seeTextGone("#backup-groups", "no backup");
    }

    /** Lists the backups in the bucket, and previews the restore of the newest. */
    void previewRestore() throws IOException {
        browser.go("/backups");
        browser.click("#restore-backup");
        enterBucket();
        browser.click("#list-backups");
        browser.seeText("#restore-unreadable", "another passphrase");
        browser.type("#target-passphrase", PASSPHRASE);
        browser.click("#list-backups");
        browser.seeText("#restore-choice", "groups: 2");
        browser.picture("restore");
        browser.click("#submit");
        browser.seeText("#preview", "move to the quarantine");
        browser.picture("restore-preview");
    }

    /** Confirms the preview, and waits until the cluster is restored. */
    void confirmRestore() {
        browser.type("#confirmation", browser.text("#confirmation label").split(" ", -1)[1]);
        browser.click("#submit");
        browser.seeText("#restore-state", "requested by");
        browser.picture("restore-progress");

        // The backup's administrator is another account, so the browser must sign in again.
        browser.seePath("/login");
        ConsoleNode.signIn(browser);
        browser.go("/restore");
        browser.seeText("#restore-state", "The cluster is restored");
        browser.picture("restore-done");
    }

    private void enterBucket() throws IOException {
        browser.type("#target-location", LOCATION);
        browser.type("#target-endpoint", s3.tlsEndpoint());
        browser.type("#target-accessKey", SeaweedServer.ACCESS_KEY);
        browser.type("#target-secretKey", SeaweedServer.SECRET_KEY);
        browser.typeArea("#target-caCertificate", Files.readString(s3.caFile()));
    }
}
