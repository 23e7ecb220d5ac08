package io.waystation.system.release;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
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
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes the public API of a module as lines of the form {@code type: fact}, for comparison
 * between releases. An incompatible change either removes a line or adds a line that contains
 * {@link #ABSTRACT}.
 */
final class JavaApi {

    static final String ABSTRACT = ": abstract ";
    static final String EXTENSIBLE = ": extensible";

    /** The modules that applications and plugins are compiled against. */
    static final List<String> MODULES =
            List.of(
                    "spi",
                    "client",
                    "wire",
                    "jms-javax",
                    "jms-jakarta",
                    "openmessaging",
                    "ra-javax",
                    "ra-jakarta",
                    "spring-boot-starter",
                    "spring-boot3-starter",
                    "test");

    private static final String CANONICAL = ": canonical ";

    /** Matches each type of {@code wire} but those in the client's documented signatures. */
    private static final Pattern INTERNAL =
            Pattern.compile(
                    "\\bwire\\.(?!(Credentials|net.TlsOptions|message.OffsetMessageId"
                            + "|trace.SubscriptionMatch|body.(BrokerData|ClientConnection"
                            + "|ClusterInfo|ConsumeOffset|MessageQueue|SubscriptionGroupConfig"
                            + "|TopicConfig|TopicOffset))\\b)");

    private JavaApi() {}

    static Set<String> describe(Release release, String module)
            throws IOException, ReflectiveOperationException {
        return switch (module) {
            case "ra-javax", "ra-jakarta" -> ConfiguredNames.ofAdapter(release.jar(module));
            case "spring-boot-starter", "spring-boot3-starter" ->
                    ConfiguredNames.ofStarter(release.jar(module));
            // Applications use the other classes of these jars only through standard interfaces.
            case "jms-javax", "jms-jakarta" ->
                    describe(release, module, "io/waystation/jms/[^-/]+");
            // TransactionHelper cannot be loaded without Spring.
            case "openmessaging" ->
                    describe(release, module, "[^-]+/sofamq/(?!.*TransactionHelper)[^-]+");
            // OpenTelemetryInterceptor cannot be loaded without OpenTelemetry.
            case "client" -> describe(release, module, "io/waystation/(?!.*OpenTelemetry)[^-]+");
            // The other classes cannot be loaded without JUnit, Spring or Testcontainers.
            case "test" -> describe(release, module, "[^-]+/(TestBroker|WaystationTest)[^-]*");
            default -> describe(release, module, "io/waystation/[^-]+");
        };
    }

    private static Set<String> describe(Release release, String module, String classes)
            throws IOException, ReflectiveOperationException {
        Set<String> lines = new TreeSet<>();
        try (URLClassLoader loader = release.classLoader(module);
                JarFile jar = new JarFile(release.jar(module).toFile())) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().matches(classes + "\\.class")) {
                    Class<?> type =
                            loader.loadClass(
                                    entry.getName().replace(".class", "").replace('/', '.'));
                    if (isPublic(type)) {
                        boolean isProvided = isProviderType(jar, entry);
                        facts(type).stream()
                                .filter(fact -> !isProvided || !fact.equals(EXTENSIBLE))
                                .forEach(fact ->
                                        lines.add(
                                                (type.getName() + fact)
                                                        .replaceAll(
                                                                "io\\.waystation\\.|java\\.lang\\.",
                                                                "")));
                    }
                }
            }
        }
        lines.removeIf(INTERNAL.asPredicate());
        return lines;
    }

    /**
     * Returns whether only the node implements an interface, so that it may gain methods. Reads the
     * class file, because the annotation is not retained at run time.
     */
    private static boolean isProviderType(JarFile jar, JarEntry entry) throws IOException {
        try (InputStream in = jar.getInputStream(entry)) {
            return ClassFile.of()
                    .parse(in.readAllBytes())
                    .findAttribute(Attributes.runtimeInvisibleAnnotations())
                    .stream()
                    .flatMap(attribute -> attribute.annotations().stream())
                    .anyMatch(each -> each.classSymbol().displayName().equals("ProviderType"));
        }
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }

    private static List<String> facts(Class<?> type) throws ReflectiveOperationException {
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
                .forEach(constructor ->
                        facts.add(": " + signature(constructor, constructor.toGenericString())));
        if (type.isRecord()) {
            Constructor<?> canonical =
                    type.getDeclaredConstructor(
                            Stream.of(type.getRecordComponents())
                                    .map(RecordComponent::getType)
                                    .toArray(Class<?>[]::new));
            facts.add(CANONICAL + signature(canonical, canonical.toGenericString()));
        }
        for (Method method :
                Stream.of(type.getMethods(), type.getDeclaredMethods())
                        .flatMap(Stream::of)
                        .filter(JavaApi::isApi)
                        .toList()) {
            String signature = signature(method, method.toGenericString());
            // Users of an annotation need not give an element that has a default.
            boolean isRequired =
                    Modifier.isAbstract(method.getModifiers()) && method.getDefaultValue() == null;
            facts.add((isRequired ? ABSTRACT : ": ") + signature);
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
                && member.getDeclaringClass().getName().matches(".*\\.(waystation|sofamq)\\..*")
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
