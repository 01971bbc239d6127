package dev.waggle.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.waggle.model.meta.Extra;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Map;
import java.util.TreeMap;

/** Stores unknown fields in the log as a map of canonical JSON texts; see {@link RecordCodec}. */
record ExtraCodec() implements Codec {
  private static final JsonFactory JSON = new JsonFactory();
  static final Codec MAP = new MapCodec(KeyCodec.of(String.class), ScalarCodecs.TEXT);

  @Override
  public void write(Object value, JsonGenerator out) throws IOException {
    MAP.write(((Extra) value).fields(), out);
  }

  @Override
  @SuppressWarnings("unchecked")
  public Object read(JsonParser in) throws IOException {
    return new Extra((Map<String, String>) MAP.read(in));
  }

  @Override
  public Object absent() {
    return Extra.NONE;
  }

  @Override
  public String goType() {
    return MAP.goType();
  }

  /** Returns the parser's current value as JSON: no spaces, sorted keys, numbers as sent. */
  static String canonical(JsonParser in) throws IOException {
    StringWriter text = new StringWriter();
    try (JsonGenerator out = JSON.createGenerator(text)) {
      copy(in, out);
    }
    return text.toString();
  }

  private static void copy(JsonParser in, JsonGenerator out) throws IOException {
    JsonToken token = in.currentToken();
    if (token == JsonToken.START_OBJECT) {
      copyObject(in, out);
    } else if (token == JsonToken.START_ARRAY) {
      out.writeStartArray();
      while (in.nextToken() != JsonToken.END_ARRAY) {
        copy(in, out);
      }
      out.writeEndArray();
    } else if (token == JsonToken.VALUE_STRING) {
      out.writeString(Unicode.repaired(in.getText()));
    } else if (token == JsonToken.VALUE_EMBEDDED_OBJECT) {
      out.writeBinary(in.getBinaryValue());
    } else {
      out.writeRawValue(in.getText());
    }
  }

  private static void copyObject(JsonParser in, JsonGenerator out) throws IOException {
    Map<String, String> fields = new TreeMap<>();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      in.nextToken();
      fields.put(Unicode.repaired(name), canonical(in));
    }
    out.writeStartObject();
    for (Map.Entry<String, String> f : fields.entrySet()) {
      out.writeFieldName(f.getKey());
      out.writeRawValue(f.getValue());
    }
    out.writeEndObject();
  }
}
