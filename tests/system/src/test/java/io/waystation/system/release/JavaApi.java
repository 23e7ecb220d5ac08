package io.waystation.system.release;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Describes the public API of a module as lines of the form {@code type: fact}, for comparison
 * between releases. An incompatible change either removes a line or adds a line that contains
 * {@link #ABSTRACT}.
 */
final class JavaApi {

    static final String ABSTRACT = ": abstract ";
    static final String EXTENSIBLE = ": extensible";

    private JavaApi() {}

    /**
     * Returns the names of the release's public API modules, which applications and plugins are
     * compiled against.
     */
    static List<String> modules(Released release) {
        return release.hasLevelTwo()
                ? List.of("spi", "client", "wire", "jms-javax", "jms-jakarta")
                : List.of("spi", "client", "wire");
    }

    static Set<String> describe(Release release, String module)
            throws IOException, ReflectiveOperationException {
        // For the JMS modules, include only the top-level package. Applications use the other
        // classes only through the standard JMS interfaces.
        String classes =
                module.startsWith("jms-")
                        ? "io/waystation/jms/[^-/]+\\.class"
                        : "io/waystation/[^-]+\\.class";
        Set<String> lines = new TreeSet<>();
        try (URLClassLoader loader = release.classLoader(module);
                JarFile jar = new JarFile(release.jar(module).toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().matches(classes)) {
                    Class<?> type =
                            loader.loadClass(
                                    entry.getName().replace(".class", "").replace('/', '.'));
                    if (isPublic(type)) {
                        facts(type)
                                .forEach(
                                        fact ->
                                                lines.add(
                                                        (type.getName() + fact)
                                                                .replaceAll(
                                                                        "io\\.waystation\\.|java\\.lang\\.",
                                                                        "")));
                    }
                }
            }
        }
        return lines;
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    private static List<String> facts(Class<?> type) throws IllegalAccessException {
        List<String> facts =
                new ArrayList<>(List.of(type.isInterface() ? ": interface" : ": class"));
        if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
            facts.add(EXTENSIBLE);
        }
        supertypes(type)
                .filter(JavaApi::isPublic)
                .map(Class::getName)
                .filter(name -> !name.matches("java.lang.(Object|constant.*)"))
                .forEach(name -> facts.add(": is " + name));
        Stream.of(type.getDeclaredConstructors())
                .filter(JavaApi::isApi)
                .forEach(
                        constructor ->
                                facts.add(
                                        ": "
                                                + signature(
                                                        constructor,
                                                        constructor.toGenericString())));
        for (Method method :
                Stream.of(type.getMethods(), type.getDeclaredMethods())
                        .flatMap(Stream::of)
                        .filter(JavaApi::isApi)
                        .toList()) {
            String signature = signature(method, method.toGenericString());
            facts.add((Modifier.isAbstract(method.getModifiers()) ? ABSTRACT : ": ") + signature);
        }
        for (Field field : Stream.of(type.getDeclaredFields()).filter(JavaApi::isApi).toList()) {
            // Compilers copy constants into callers, so their values are part of the API.
            boolean isConstant =
                    Modifier.isStatic(field.getModifiers())
                            && (field.getType().isPrimitive() || field.getType() == String.class)
                            && field.trySetAccessible();
            String value =
                    isConstant
                            ? " = "
                                    + URLEncoder.encode(
                                            String.valueOf(field.get(null)), StandardCharsets.UTF_8)
                            : "";
            facts.add(": " + signature(field, field.toGenericString()) + value);
        }
        return facts;
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.<Class<?>>concat(
                        Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(parent)));
    }

    private static boolean isApi(Member member) {
        return (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0
                && !member.isSynthetic()
                && member.getDeclaringClass().getName().startsWith("io.waystation.")
                && !List.of("equals", "hashCode", "toString").contains(member.getName());
    }

    private static String signature(Member member, String declaration) {
        String owner = member.getDeclaringClass().getName();
        return declaration
                .replace(owner + ".", "")
                .replace(owner + "(", "new(")
                .replaceAll("\\b(public|abstract|default|final|synchronized) ", "");
    }
}
