package io.waystation.management.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.spi.text.Text;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

final class ApiErrorTest {
    @Test
    void reportsTheCodeArgumentsAndFieldOfTheFirstProblem() throws IOException {
        assertEquals(
                "{'reason':'CONFLICT','message':'n2: The name a is already in"
                        + " use','code':'ALREADY_EXISTS','arguments':['a'],'field':'name'}",
                body(Text.concat("n2: ", Rejection.ALREADY_EXISTS.text("a"))));
    }

    @Test
    void theReasonIsTheCodeOfAnUndeclaredError() throws IOException {
        assertEquals(
                "{'reason':'CONFLICT','message':'x','code':'CONFLICT','arguments':[],'field':''}",
                body(Text.plain("x")));
    }

    @Test
    void openApiDescribesATextAsAString() {
        assertEquals(
                "string",
                new Routes(List.of())
                        .document()
                        .at("/components/schemas/ApiError/properties/arguments/items/type")
                        .asText());
    }

    private static String body(Text text) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        ApiResponse response = (_, _) -> body;
        response.error(new ManagementException(Reason.CONFLICT, text));
        return body.toString(StandardCharsets.UTF_8).replace('"', '\'');
    }
}
