package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Driver;

import org.HdrHistogram.Histogram;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Loads a driver with a client's own jars, whose Netty or Waystation classes may differ from ours.
 * Sides with the same jars share a loader, and so the compiled client. Not thread-safe.
 */
final class DriverLoader extends URLClassLoader {
    private static final ClassLoader APPLICATION = DriverLoader.class.getClassLoader();
    private static final Map<List<Path>, ClassLoader> LOADERS = new HashMap<>();

    private DriverLoader(List<Path> jars) {
        super(new URL[0], getPlatformClassLoader());
        jars.forEach(this::add);
        split(System.getProperty("java.class.path")).forEach(this::add);
    }

    static ClassLoader preferring(List<Path> jars) {
        return jars.isEmpty() ? APPLICATION : LOADERS.computeIfAbsent(jars, DriverLoader::new);
    }

    static List<Path> split(String classPath) {
        return Stream.of(classPath.split(":", -1)).map(Path::of).toList();
    }

    private void add(Path entry) {
        try {
            addURL(entry.toUri().toURL());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        boolean isShared =
                name.startsWith(Driver.class.getPackageName())
                        || name.startsWith(Histogram.class.getPackageName());
        return isShared ? APPLICATION.loadClass(name) : super.findClass(name);
    }
}
