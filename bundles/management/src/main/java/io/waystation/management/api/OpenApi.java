package io.waystation.management.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.victools.jsonschema.generator.CustomDefinition;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaBuilder;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;

import io.waystation.management.Action;
import io.waystation.spi.text.Text;

import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Generates the OpenAPI 3.1 document from the routes. */
final class OpenApi {
    private final Routes routes;
    private final SchemaBuilder schemas;

    OpenApi(Routes routes) {
        this.routes = routes;
        SchemaGeneratorConfigBuilder config =
                new SchemaGeneratorConfigBuilder(
                                SchemaVersion.DRAFT_2020_12, OptionPreset.PLAIN_JSON)
                        .with(
                                Option.DEFINITIONS_FOR_ALL_OBJECTS,
                                Option.EXTRA_OPEN_API_FORMAT_VALUES,
                                Option.FLATTENED_ENUMS_FROM_TOSTRING,
                                Option.MAP_VALUES_AS_ADDITIONAL_PROPERTIES,
                                Option.PLAIN_DEFINITION_KEYS);
        config.forTypesInGeneral()
                .withCustomDefinitionProvider((type, _) ->
                        type.isInstanceOf(Text.class)
                                ? new CustomDefinition(
                                        Json.MAPPER.createObjectNode().put("type", "string"), true)
                                : null);
        schemas = new SchemaGenerator(config.build()).buildMultipleSchemaDefinitions();
    }

    JsonNode generate() {
        ObjectNode root = Json.MAPPER.createObjectNode().put("openapi", "3.1.0");
        root.putObject("info").put("title", "Waystation").put("version", "1");
        root.putArray("servers").addObject().put("url", "/api/v1");
        root.withArrayProperty("servers")
                .addObject()
                .put("url", "../v1")
                .put("description", "Relative to this document, for a proxy with a path prefix");
        root.putArray("security").addObject().putArray("token");
        for (Route route : routes.all()) {
            describe(
                    route,
                    root.withObjectProperty("paths")
                            .withObjectProperty(route.path())
                            .putObject(route.verb().toLowerCase(Locale.ROOT)));
        }
        ObjectNode components = root.putObject("components");
        components
                .putObject("securitySchemes")
                .putObject("token")
                .put("type", "http")
                .put("scheme", "bearer");
        components.set("schemas", schemas.collectDefinitions("components/schemas"));
        return root;
    }

    private void describe(Route route, ObjectNode operation) {
        operation
                .put("summary", route.endpoint().summary())
                .putArray("tags")
                .add(route.segments().get(1));
        ArrayNode parameters = operation.putArray("parameters");
        List<String> variables = route.variables();
        for (int i = 0; i < variables.size(); i++) {
            parameter(
                    parameters,
                    "path",
                    variables.get(i),
                    true,
                    schema(route.method().getParameters()[i]));
        }
        if (route.hasFieldsInQuery()) {
            route.fields()
                    .forEach(field ->
                            parameter(
                                    parameters,
                                    "query",
                                    field.getName(),
                                    Binder.isRequired(field),
                                    schema(field)));
        }
        if (route.isPageable()) {
            Page.PARAMETERS.forEach(
                    name -> parameter(parameters, "query", name, false, schema(int.class)));
        }
        if (Routes.isPublic(route)) {
            operation
                    .putArray("security")
                    .add(Json.MAPPER.createObjectNode())
                    .addObject()
                    .putArray("token");
        } else {
            Action action = routes.action(route);
            operation.put(
                    "description",
                    "Required role: "
                            + action.least()
                            + action.leastToPreview()
                                    .map(role -> "; for a preview: " + role)
                                    .orElse(""));
            operation.put("x-action", action.name()).put("x-role", action.least().name());
            parameter(parameters, "query", Forwarder.PARAMETER, false, schema(String.class));
        }
        requestBody(route, operation);
        responses(route, operation.putObject("responses"));
    }

    private static void parameter(
            ArrayNode all, String place, String name, boolean isRequired, JsonNode schema) {
        all.addObject()
                .put("name", name)
                .put("in", place)
                .put("required", isRequired)
                .put("explode", false)
                .set("schema", schema);
    }

    private void requestBody(Route route, ObjectNode operation) {
        if (route.isUpload()) {
            content(operation.putObject("requestBody"), Route.BINARY);
        } else if (route.wholeBody().isPresent()) {
            content(operation.putObject("requestBody"), Json.MEDIA_TYPE)
                    .set("schema", schema(route.wholeBody().get()));
        } else if (!route.hasFieldsInQuery() && !route.fields().isEmpty()) {
            ObjectNode object =
                    content(operation.putObject("requestBody"), Json.MEDIA_TYPE)
                            .putObject("schema")
                            .put("type", "object")
                            .put("additionalProperties", false);
            for (Parameter field : route.fields()) {
                object.withObjectProperty("properties").set(field.getName(), schema(field));
                if (Binder.isRequired(field)) {
                    object.withArrayProperty("required").add(field.getName());
                }
            }
        }
    }

    private void responses(Route route, ObjectNode responses) {
        Type result = route.method().getGenericReturnType();
        if (result instanceof ParameterizedType generic
                && generic.getRawType().equals(Optional.class)) {
            result = generic.getActualTypeArguments()[0];
        }
        boolean isEmpty = result.equals(void.class) && !route.isDownload();
        ObjectNode success =
                responses.putObject(isEmpty ? "204" : "200").put("description", "Success");
        if (route.isDownload()) {
            content(success, Route.BINARY);
        } else if (!isEmpty) {
            content(success, Json.MEDIA_TYPE).set("schema", schema(result));
        }
        if (route.isPageable()) {
            success.putObject("headers")
                    .putObject(Page.TOTAL_HEADER)
                    .set("schema", schema(int.class));
        }
        content(responses.putObject("default").put("description", "Error"), Json.MEDIA_TYPE)
                .set("schema", schema(ApiResponse.ApiError.class));
    }

    private static ObjectNode content(ObjectNode owner, String mediaType) {
        return owner.putObject("content").putObject(mediaType);
    }

    private ObjectNode schema(Parameter parameter) {
        ObjectNode schema = schema(parameter.getParameterizedType());
        Object fallback = Binder.defaultOf(parameter);
        return fallback == null ? schema : schema.set("default", Json.MAPPER.valueToTree(fallback));
    }

    private ObjectNode schema(Type type) {
        return schemas.createSchemaReference(type);
    }
}
