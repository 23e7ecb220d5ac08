package io.waystation.simulation.embedded;

import java.io.IOException;
import java.lang.classfile.Annotation;
import java.lang.classfile.AnnotationValue;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A Declarative Services component. Its annotations are not visible at run time, so they are read
 * from the class file.
 */
record ComponentType(Class<?> type, ClassModel model) {
    private static final String ANNOTATIONS = "Lorg/osgi/service/component/annotations/";

    /** Returns the components of the module that contains a class, sorted by name. */
    static List<ComponentType> inModuleOf(Class<?> member) {
        try {
            Path module =
                    Path.of(member.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(module)) {
                return scan(module);
            }
            try (FileSystem jar = FileSystems.newFileSystem(module)) {
                return scan(jar.getPath("/"));
            }
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("Cannot scan the module of " + member, e);
        }
    }

    private static List<ComponentType> scan(Path root) throws IOException {
        List<ComponentType> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(root.resolve("io/waystation"))) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).sorted().toList()) {
                ClassModel model = ClassFile.of().parse(file);
                if (annotation(model, "Component").isPresent()) {
                    found.add(new ComponentType(load(model.thisClass().asSymbol()), model));
                }
            }
        }
        return found;
    }

    boolean isEnabled() {
        return values(model, "Component", "enabled").orElse(List.of()).stream()
                .allMatch(value -> ((AnnotationValue.OfBoolean) value).booleanValue());
    }

    List<String> configurations() {
        return texts(model, "Component", "configurationPid");
    }

    List<Class<?>> services() {
        return values(model, "Component", "service")
                .map(types ->
                        types.stream()
                                .map(each -> ((AnnotationValue.OfClass) each).classSymbol())
                                .<Class<?>>map(ComponentType::load)
                                .toList())
                .orElse(List.of(type.getInterfaces()));
    }

    Map<String, Object> serviceProperties() {
        Map<String, Object> properties = new HashMap<>();
        for (String property : texts(model, "Component", "property")) {
            String[] keyAndValue = property.split("=", 2);
            properties.put(keyAndValue[0], keyAndValue[1]);
        }
        return properties;
    }

    Constructor<?> constructor() throws NoSuchMethodException {
        Optional<MethodModel> activate = methods("Activate").findFirst();
        return type.getConstructor(activate.map(ComponentType::parameters).orElse(new Class<?>[0]));
    }

    /**
     * Returns the OSGi target filter that selects the service for a constructor parameter, if one
     * is declared.
     */
    Optional<String> target(int parameter) {
        return methods("Activate")
                .flatMap(method ->
                        method
                                .findAttribute(Attributes.runtimeInvisibleParameterAnnotations())
                                .stream())
                .flatMap(attribute -> attribute.parameterAnnotations().get(parameter).stream())
                .flatMap(annotation -> annotation.elements().stream())
                .filter(element -> element.name().equalsString("target"))
                .map(element -> ((AnnotationValue.OfString) element.value()).stringValue())
                .findFirst();
    }

    /** Returns the fields that receive optional or multiple references. */
    List<Field> referenceFields() {
        List<String> names =
                model.fields().stream()
                        .filter(field -> annotation(field, "Reference").isPresent())
                        .map(field -> field.fieldName().stringValue())
                        .toList();
        return Stream.of(type.getDeclaredFields())
                .filter(field -> names.contains(field.getName()))
                .toList();
    }

    /** Returns the methods that receive dynamic references: {@code bindX} or {@code addX}. */
    List<Method> bindMethods() {
        return methods("Reference").map(this::reflect).toList();
    }

    Optional<Method> deactivateMethod() {
        return methods("Deactivate").map(this::reflect).findFirst();
    }

    private Stream<MethodModel> methods(String annotation) {
        return model.methods().stream().filter(each -> annotation(each, annotation).isPresent());
    }

    private Method reflect(MethodModel method) {
        try {
            return type.getMethod(method.methodName().stringValue(), parameters(method));
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Class<?>[] parameters(MethodModel method) {
        return method.methodTypeSymbol().parameterList().stream()
                .map(ComponentType::load)
                .toArray(Class<?>[]::new);
    }

    private static Class<?> load(ClassDesc type) {
        try {
            return Class.forName(type.packageName() + "." + type.displayName());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Optional<Annotation> annotation(AttributedElement element, String name) {
        return element.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
                .flatMap(attribute -> attribute.annotations().stream())
                .filter(each -> each.className().equalsString(ANNOTATIONS + name + ";"))
                .findFirst();
    }

    private static Optional<List<AnnotationValue>> values(
            AttributedElement element, String annotation, String name) {
        return annotation(element, annotation).stream()
                .flatMap(found -> found.elements().stream())
                .filter(each -> each.name().equalsString(name))
                .findFirst()
                .map(each ->
                        each.value() instanceof AnnotationValue.OfArray array
                                ? array.values()
                                : List.of(each.value()));
    }

    private static List<String> texts(AttributedElement element, String annotation, String name) {
        return values(element, annotation, name).orElse(List.of()).stream()
                .map(value -> ((AnnotationValue.OfString) value).stringValue())
                .toList();
    }
}
