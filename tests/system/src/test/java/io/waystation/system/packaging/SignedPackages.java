package io.waystation.system.packaging;

import io.waystation.system.server.Locations;

import java.io.IOException;
import java.nio.file.Path;

/** Builds a signed archive and RPM once, for tests that need neither root nor a container. */
final class SignedPackages {
    /** Has the packages, and the public key in {@code key.asc}. */
    static final Path DIRECTORY = Locations.root().resolve("tests/system/target/signed-packages");

    /** The unpacked archive. */
    static final Path TREE = DIRECTORY.resolve("tree");

    private static boolean isBuilt = Boolean.getBoolean("packages.reuse");

    private SignedPackages() {}

    static synchronized void build() throws IOException, InterruptedException {
        Shell.HOST.require("dpkg gpg jq mvn rpmbuild rpmsign unzip zip");
        if (!isBuilt) {
            Shell.HOST.run(
                    """
                    GNUPGHOME=$(mktemp -d)
                    export GNUPGHOME JAVA_HOME=$3
                    trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
                    rm -rf "$1" && mkdir -p "$2"
                    gpg --batch --passphrase '' --quick-generate-key test@waystation.invalid rsa2048 sign
                    gpg --armor --export > "$1/key.asc"
                    installer/package.sh --no-build --fast --sign test@waystation.invalid --output "$1" rpm tar
                    tar -xzf "$1"/*.tar.gz -C "$2" --strip-components=1
                    """,
                    DIRECTORY,
                    TREE,
                    System.getProperty("java.home"));
            isBuilt = true;
        }
    }
}
