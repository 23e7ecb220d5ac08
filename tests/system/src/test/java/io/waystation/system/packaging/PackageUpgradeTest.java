package io.waystation.system.packaging;

import static io.waystation.system.packaging.InstallGuide.block;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.system.release.PreviousPackage;
import io.waystation.system.server.Locations;
import io.waystation.system.server.Prerequisites;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Upgrades a cluster from the {@code .deb} of the last release under load, as
 * docs/tasks/upgrading.md describes. The three nodes share one container: the first is the systemd
 * service, and {@code waystation start} runs the others. {@code -Dpackages.reuse=true} keeps the
 * packages of the previous run.
 */
@Timeout(value = 45, unit = TimeUnit.MINUTES)
final class PackageUpgradeTest {
    private static final Path PACKAGES =
            Locations.root().resolve("tests/system/target/package-upgrade");
    private static final String PREVIOUS = "previous";
    private static final String NAME_SERVERS = "127.0.0.1:9876;127.0.0.2:9876;127.0.0.3:9876";

    @Test
    @Tag("full")
    @Tag("packages")
    void noSendFailsAndNoMessageIsLost(@TempDir Path directory) throws Exception {
        buildPackages();
        DebianContainer container = new DebianContainer(directory, PACKAGES);
        try {
            Shell system = container.awaitShell();
            try {
                startPreviousRelease(system);
                upgradeUnderLoad(system);
            } finally {
                Files.writeString(
                        PACKAGES.resolve("nodes.log"),
                        system.run(
                                "tail -n +1 /var/log/waystation/*.log /srv/*/log/*.log || true"));
            }
        } finally {
            container.kill();
        }
    }

    private static void buildPackages() throws Exception {
        Prerequisites.require(Shell.HOST.run("id -u").equals("0"), "the package tests need root");
        Shell.HOST.require("debootstrap systemd-nspawn jq zip unzip");
        if (Files.notExists(PACKAGES) || !Boolean.getBoolean("packages.reuse")) {
            Shell.HOST.run(
                    """
                    rm -rf "$1"
                    JAVA_HOME=$2 installer/package.sh --no-build --fast --output "$1" deb
                    """,
                    PACKAGES,
                    System.getProperty("java.home"));
        }
        if (Files.notExists(PACKAGES.resolve(PREVIOUS))) {
            PreviousPackage.buildDeb(PACKAGES.resolve(PREVIOUS));
        }
    }

    private static void startPreviousRelease(Shell system) throws Exception {
        system.run(
                """
                n=0
                for etc in /etc/waystation /srv/n2/etc /srv/n3/etc; do
                  n=$((n + 1))
                  mkdir -p $etc
                  cat > $etc/waystation.properties << END
                node.id = n$n
                bind.address = 127.0.0.$n
                nameserver.list = ${1//;/,}
                cluster.nodes = n1@127.0.0.1:10913,n2@127.0.0.2:10913,n3@127.0.0.3:10913
                broker.groups = orders@n1+n2+n3
                broker.strategy = sync
                cluster.secret = the-secret-of-this-test
                END
                done
                """,
                NAME_SERVERS);
        system.run("cd " + PREVIOUS + "\n" + block("install-deb"));
        system.run(
                """
                waystation start --home /srv/n2 --timeout 300 &
                waystation start --home /srv/n3 --timeout 300
                wait $!
                """);
        awaitThreeInSync(system);
    }

    private static void upgradeUnderLoad(Shell system) throws Exception {
        ContainerLoad load = new ContainerLoad(system, PACKAGES, NAME_SERVERS);
        load.awaitMore();
        String previous = installedVersion(system);

        system.run("waystation backup create --to /tmp/backup");
        system.run(block("install-deb"));
        load.awaitMore();
        assertNodesRun(system, previous);

        system.run("waystation cluster upgrade");
        load.awaitMore();
        assertNodesRun(system, installedVersion(system));
        assertFeatureLevel(system, PreviousPackage.level());

        system.run(
                "waystation cluster finalize-upgrade --choose BACKUP_ENCRYPTION=required"
                        + " --choose GRPC_NAMESPACES=separate");
        load.awaitMore();
        assertFeatureLevel(system, FeatureLevel.LATEST.number());

        system.run("systemctl restart waystation");
        awaitThreeInSync(system);
        load.awaitMore();
        load.check();
    }

    private static void awaitThreeInSync(Shell system) {
        Awaitility.await("three replicas in sync")
                .atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofSeconds(3))
                .until(
                        () -> system.run("waystation broker-group list --json || true"),
                        groups -> groups.matches("(?s).*\"inSync\":.\"n.\",\"n.\",\"n.\".*"));
    }

    private static String installedVersion(Shell system) throws Exception {
        return system.run("dpkg-query --show --showformat '${Version}' waystation");
    }

    private static void assertNodesRun(Shell system, String version) throws Exception {
        String running =
                system.run(
                        """
                        for pid in $(sed -n 's/^pid = //p' {/var/lib/waystation,/srv/n?}/data/node.state); do
                          cat "$(tr '\\0' '\\n' < /proc/$pid/cmdline | sed -n 's/^-Dwaystation.install=//p')/VERSION"
                        done
                        """);
        assertEquals(List.of(version, version, version), running.lines().toList());
    }

    private static void assertFeatureLevel(Shell system, int level) throws Exception {
        String status = system.run("waystation cluster status --json");
        assertEquals(level, new ObjectMapper().readTree(status).required("featureLevel").asInt());
    }
}
