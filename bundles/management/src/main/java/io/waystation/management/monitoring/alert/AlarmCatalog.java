package io.waystation.management.monitoring.alert;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.cfg.MutableConfigOverride;
import com.fasterxml.jackson.databind.json.JsonMapper;

import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The declarations of all alarms, read from {@code alarms.yaml} on first use. Thread-safe. */
public final class AlarmCatalog {
    private static final List<AlarmType> TYPES = load();
    private static final Map<String, Integer> POSITIONS =
            IntStream.range(0, TYPES.size())
                    .boxed()
                    .collect(Collectors.toMap(i -> TYPES.get(i).name(), i -> i));

    private AlarmCatalog() {}

    private static List<AlarmType> load() {
        try (InputStream in = AlarmCatalog.class.getResourceAsStream("alarms.yaml")) {
            return List.of(
                    JsonMapper.builder()
                            .enable(MapperFeature.ACCEPT_CASE_INSENSITIVE_ENUMS)
                            .withConfigOverride(String.class, AlarmCatalog::emptyIfOmitted)
                            .withConfigOverride(List.class, AlarmCatalog::emptyIfOmitted)
                            .build()
                            .convertValue(new Yaml().load(in), AlarmType[].class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void emptyIfOmitted(MutableConfigOverride type) {
        type.setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY));
    }

    /** Returns the declarations in the order of the file. */
    public static List<AlarmType> all() {
        return TYPES;
    }

    /** Returns a declaration, or a general one if this release does not know the name. */
    public static AlarmType named(String name) {
        return declares(name) ? TYPES.get(position(name)) : AlarmType.undeclared(name);
    }

    static boolean declares(String name) {
        return POSITIONS.containsKey(name);
    }

    static int position(String name) {
        return POSITIONS.getOrDefault(name, TYPES.size());
    }
}
