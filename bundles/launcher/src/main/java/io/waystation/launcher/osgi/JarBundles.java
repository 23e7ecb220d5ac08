package io.waystation.launcher.osgi;

import io.waystation.launcher.home.StartException;
import io.waystation.launcher.host.FileErrors;
import io.waystation.launcher.host.NativeLibraries;

import org.apache.felix.framework.Felix;
import org.osgi.framework.launch.Framework;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Implements {@link BundleSource#JARS}. */
final class JarBundles implements BundleSource {

    /** The bundle location prefix that makes Felix read a jar in place instead of copying it. */
    private static final String REFERENCE = "reference:file:";

    @Override
    public Framework newFramework(Path storage, Map<String, Object> properties) {
        try {
            NativeLibraries.chooseDirectory(storage);
        } catch (IOException e) {
            throw new StartException(FileErrors.describe(e), e);
        }
        return new Felix(properties);
    }

    /** Escapes '+', because Felix URL-decodes the location and would turn '+' into a space. */
    @Override
    public String locationOf(Path jar) {
        return REFERENCE + jar.toUri().getRawPath().replace("+", "%2B");
    }
}
