package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.waggle.model.spec.Payload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Base64;

/** Encodes bytes as padded base64, or raw in the log. Also reads a list of numbers. */
record BytesCodec(boolean payload) implements Codec {
  @Override
  public void write(Object value, JsonGenerator out) throws IOException {
    // Stream the bytes as base64: converting them to a string would make three more copies.
    if (value instanceof Payload large
        && large.size() >= JsonParts.LARGE
        && out.getOutputTarget() instanceof JsonParts parts) {
      out.writeRawValue("\"");
      out.flush();
      parts.writeLater(large);
      out.writeRaw('"');
    } else if (value instanceof Payload bytes && bytes.size() > 0) {
      out.writeBinary(bytes.stream(), bytes.size());
    } else {
      out.writeBinary(payload ? new byte[0] : (byte[]) value);
    }
  }

  @Override
  public Object read(JsonParser in) throws IOException {
    if (in.currentToken() == JsonToken.VALUE_EMBEDDED_OBJECT) {
      return wrap(in.getBinaryValue());
    }
    if (in.currentToken() == JsonToken.START_ARRAY) {
      return wrap(numbers(in));
    }
    if (in.currentToken() != JsonToken.VALUE_STRING) {
      throw Mismatch.at(in, goType());
    }
    return wrap(decode(in.getText()));
  }

  /** Docker.DotNet sends the data of a secret or config as a list of numbers. */
  private static byte[] numbers(JsonParser in) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    while (in.nextToken() != JsonToken.END_ARRAY) {
      if (!in.currentToken().isNumeric()) {
        throw Mismatch.at(in, "uint8");
      }
      if (in.getNumberType() != JsonParser.NumberType.INT || in.getIntValue() >>> 8 != 0) {
        throw Mismatch.number(in, "uint8");
      }
      bytes.write(in.getIntValue());
    }
    return bytes.toByteArray();
  }

  /** Line breaks are skipped, as Go's decoder does. */
  private static byte[] decode(String text) {
    String plain = text.replace("\r", "").replace("\n", "");
    try {
      if (plain.length() % 4 == 0) {
        return Base64.getDecoder().decode(plain);
      }
    } catch (IllegalArgumentException _) {
      throw new MalformedJsonException(errorMessage(plain));
    }
    throw new MalformedJsonException(errorMessage(plain));
  }

  private static String errorMessage(String text) {
    int at = 0;
    while (at < text.length() && isBase64(text.charAt(at))) {
      at++;
    }
    return "illegal base64 data at input byte " + at;
  }

  private static boolean isBase64(char c) {
    return c >= 'A' && c <= 'Z'
        || c >= 'a' && c <= 'z'
        || c >= '0' && c <= '9'
        || c == '+'
        || c == '/';
  }

  private Object wrap(byte[] bytes) {
    return payload ? Payload.owning(bytes) : bytes;
  }

  @Override
  public Object absent() {
    return wrap(new byte[0]);
  }

  @Override
  public String goType() {
    return "[]uint8";
  }
}
