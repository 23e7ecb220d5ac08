package io.waystation.importer;

import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.representer.Representer;
import org.yaml.snakeyaml.resolver.Resolver;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Parses YAML into maps, lists and strings, so that a secret such as {@code 00123456} stays as
 * written. Stateless.
 */
public final class LiteralYaml {

    /**
     * C1 control characters. YAML forbids them even in comments, but text in a legacy encoding can
     * decode to them.
     */
    private static final Pattern C1_CONTROLS = Pattern.compile("[\\x80-\\x9f]");

    private LiteralYaml() {}

    /** Decodes UTF-8, or UTF-16 with a byte order mark. Comments may have another encoding. */
    public static String decode(byte[] file) {
        boolean isUtf16 = file.length > 1 && (file[0] & file[1] & 0xfe) == 0xfe;
        return new String(file, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8)
                .replace("\uFEFF", "");
    }

    /**
     * Parses a YAML document.
     *
     * @throws IllegalArgumentException if it is invalid; the message gives the line number
     */
    public static @Nullable Object parse(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setAllowDuplicateKeys(false);
        options.setCodePointLimit(text.length() + 1);
        DumperOptions output = new DumperOptions();
        Yaml yaml =
                new Yaml(
                        new SafeConstructor(options),
                        new Representer(output),
                        output,
                        options,
                        new StringScalars());
        try {
            return yaml.load(C1_CONTROLS.matcher(text).replaceAll("\uFFFD"));
        } catch (YAMLException | IllegalArgumentException | ClassCastException e) {
            // Omit the parser's message, because it quotes the line, which may contain a secret.
            throw new IllegalArgumentException(
                    "invalid YAML"
                            + position(e)
                            + "; check for tabs, no-break spaces, wrong indentation, repeated keys"
                            + " and missing quotes",
                    e);
        }
    }

    private static String position(RuntimeException error) {
        return error instanceof MarkedYAMLException marked && marked.getProblemMark() != null
                ? " at line " + (marked.getProblemMark().getLine() + 1)
                : "";
    }

    private static final class StringScalars extends Resolver {
        @Override
        protected void addImplicitResolvers() {
            addImplicitResolver(Tag.MERGE, MERGE, "<");
            addImplicitResolver(Tag.NULL, NULL, "~nN\0");
            addImplicitResolver(Tag.NULL, EMPTY, null);
        }
    }
}
