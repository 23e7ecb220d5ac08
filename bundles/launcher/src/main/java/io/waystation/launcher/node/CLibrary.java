package io.waystation.launcher.node;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/** Looks up C library functions that have no Java equivalent. */
final class CLibrary {
    private CLibrary() {}

    @SuppressWarnings("restricted") // This restricted call is allowed, because the start script
    // enables native access for the JVM.
    static MethodHandle function(String name, FunctionDescriptor types, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), types, options);
    }
}
