package io.waystation.launcher.home;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * What the build wrote into the jar.
 *
 * @param version of the appliance
 * @param slf4jVersion of the logging API that bundles get from the class path
 */
public record Build(String version, String slf4jVersion) {

    public static Build read() {
        Properties properties = new Properties();
        try (InputStream in =
                Build.class.getResourceAsStream("/io/waystation/launcher/build.properties")) {
            if (in == null) {
                throw new IllegalStateException(
                        "build.properties is missing in the launcher's jar");
            }
            properties.load(in);
            // A package has a more precise version than the Maven build that it was made from.
            String installation = System.getProperty(Installation.PROPERTY);
            if (installation != null && Files.exists(Path.of(installation, "VERSION"))) {
                properties.setProperty(
                        "version", Files.readString(Path.of(installation, "VERSION")).strip());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Build(
                properties.getProperty("version", "?"),
                properties.getProperty("slf4j.version", "?"));
    }
}
