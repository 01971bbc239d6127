package dev.waggle.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The codec for all data: the Engine API's JSON for clients and agents, and CBOR with the same
 * names for log and snapshot.
 *
 * <p>Any record can be written and read, without registration: components are fields in upper camel
 * case; what is absent is left out; a record whose only component is {@code value} is that value; a
 * sealed interface of records is an object whose only key is the record's name; an enum is its
 * {@code apiName()} or name. The API's form leaves {@code bookkeeping} out and shows an {@link
 * dev.waggle.model.meta.AnswerForm} in its response form; the log's form has everything.
 * Thread-safe.
 */
public final class EngineJson {
  static final int MAX_NESTING = 200;
  private static final String NOT_UTF_8 = "a string is not UTF-8";
  private static final int NAMESPACE_TAG = 3;
  private static final int SMALL_BYTES = 3 * 1024;
  private static final int MAX_NUMBER_DIGITS = 100;
  private static final int MAX_STRING = 16 * 1024 * 1024;
  private static final StreamReadConstraints LIMITS =
      StreamReadConstraints.builder()
          .maxNestingDepth(MAX_NESTING)
          .maxNumberLength(MAX_NUMBER_DIGITS)
          .maxStringLength(MAX_STRING)
          .build();
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(LIMITS)
          .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
          .build();
  private static final JsonFactory CBOR =
      CBORFactory.builder()
          .streamReadConstraints(LIMITS)
          .enable(CBORGenerator.Feature.STRINGREF)
          .build();
  private static final EngineJson API = new EngineJson(Codecs.API);
  private static final EngineJson LOG = new EngineJson(Codecs.LOG);

  private final Codecs codecs;

  private EngineJson(Codecs codecs) {
    this.codecs = codecs;
  }

  /** Returns the codec for API clients. */
  public static EngineJson api() {
    return API;
  }

  /** Returns the codec for the log and for agents, which includes bookkeeping and secrets. */
  public static EngineJson log() {
    return LOG;
  }

  /** The API's name of a record component of a spec: {@code nanoCpus} is {@code NanoCPUs}. */
  public static String fieldName(String component) {
    return FieldNames.upperCamel(component);
  }

  /** JSON text of a record, or of a list or map of such; maps may hold null. */
  public String toJson(Object value) {
    return new String(toJsonBytes(value), StandardCharsets.UTF_8);
  }

  /** {@link #toJson(Object)} in UTF-8. */
  public byte[] toJsonBytes(Object value) {
    return encode(JSON, out -> write(value, out));
  }

  /** Encodes a record of the sealed interface {@code as}, under the key of its type name. */
  public <T> byte[] toJsonBytes(T value, Class<? super T> as) {
    return encode(JSON, out -> codecs.of(as).write(value, out));
  }

  /** Streams the value as JSON, without holding all of it in memory. The stream stays open. */
  public void writeJson(Object value, OutputStream to) throws IOException {
    write(JSON, to, out -> write(value, out));
  }

  /** Like {@link #toJsonBytes(Object, Class)}, but writes into {@link JsonParts}. */
  public <T> void writeJson(T value, Class<? super T> as, JsonParts to) {
    try {
      write(JSON, to, out -> codecs.of(as).write(value, out));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** CBOR of a record, or of a list or map of such. */
  public byte[] toCbor(Object value) {
    return encode(CBOR, out -> write(value, out));
  }

  /** Encodes a record of the sealed interface {@code as}, under the key of its type name. */
  public <T> byte[] toCbor(T value, Class<? super T> as) {
    return encode(CBOR, out -> codecs.of(as).write(value, out));
  }

  /** {@link #toCbor(Object)} into a stream, which stays open. */
  public void writeCbor(Object value, OutputStream to) throws IOException {
    write(CBOR, to, out -> write(value, out));
  }

  /**
   * Returns an upper bound of {@link #cborLength}. A small value is estimated without encoding. A
   * large one is measured exactly, because it may be near a limit.
   */
  public <T> long cborBound(T value, Class<? super T> as) {
    long bound = NAMESPACE_TAG + SizeBound.of(Codecs.LOG.of(as), value);
    return bound <= SMALL_BYTES ? bound : cborLength(value, as);
  }

  public <T> long cborLength(T value, Class<? super T> as) {
    return length(out -> codecs.of(as).write(value, out));
  }

  /**
   * Returns the byte {@code first}, followed by the value's CBOR. Measures the value first, which
   * doubles the time, so that a large result is in memory only once.
   */
  public byte[] toCborWithPrefix(byte first, Object value) {
    Body body = out -> write(value, out);
    byte[] bytes = new byte[Math.toIntExact(1 + length(body))];
    bytes[0] = first;
    encode(new ExactBytes(bytes, 1), body);
    return bytes;
  }

  private static long length(Body body) {
    ByteCount count = new ByteCount();
    encode(count, body);
    return count.bytes();
  }

  private static void encode(OutputStream to, Body body) {
    try {
      write(CBOR, to, body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Decodes UTF-8 JSON. Empty input and null yield the type's empty value.
   *
   * @throws MalformedJsonException if it is not JSON, not of this type, or more than one value
   */
  public <T> T fromJson(byte[] json, Class<T> type) {
    return type.cast(fromJson(json, codecs.of(type)));
  }

  /** Like {@link #fromJson(byte[], Class)}. Reads the stream to its end, and leaves it open. */
  public <T> T fromJson(InputStream json, Class<T> type) throws IOException {
    try (JsonParser in = JSON.createParser(json)) {
      in.disable(JsonParser.Feature.AUTO_CLOSE_SOURCE);
      return type.cast(decode(in, codecs.of(type)));
    } catch (JsonProcessingException e) {
      throw new MalformedJsonException("invalid JSON: " + e.getOriginalMessage());
    }
  }

  /** Decodes a client's JSON, and rejects UTF-16 and invalid UTF-8, which the parser accepts. */
  public <T> T fromClient(byte[] json, Class<T> type) {
    if (!isUtf8(json)) {
      throw new MalformedJsonException("invalid JSON: " + GoSyntax.diagnose(json, NOT_UTF_8));
    }
    return fromJson(json, type);
  }

  private static boolean isUtf8(byte[] json) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer bytes = ByteBuffer.wrap(json);
    CharBuffer part = CharBuffer.allocate(1024);
    while (bytes.hasRemaining()) {
      if (decoder.decode(bytes, part.clear(), true).isError()) {
        return false;
      }
    }
    return json.length < 2 || json[0] != 0 && json[1] != 0;
  }

  public <T> T fromJson(String json, Class<T> type) {
    return fromJson(json.getBytes(StandardCharsets.UTF_8), type);
  }

  /**
   * The elements of a JSON list.
   *
   * @throws MalformedJsonException as {@link #fromJson(byte[], Class)}
   */
  @SuppressWarnings("unchecked")
  public <T> List<T> listFromJson(byte[] json, Class<T> element) {
    return (List<T>) fromJson(json, new ListCodec(codecs.of(element)));
  }

  private static Object fromJson(byte[] json, Codec codec) {
    try {
      return decode(json, codec);
    } catch (StreamConstraintsException e) {
      throw new MalformedJsonException(
          "invalid JSON: "
              + GoSyntax.diagnose(json, e.getOriginalMessage().replaceFirst(", from `.*`", "")));
    } catch (IOException _) {
      throw new MalformedJsonException("invalid JSON: " + GoSyntax.diagnose(json, NOT_UTF_8));
    }
  }

  /**
   * The value of CBOR bytes.
   *
   * @throws MalformedJsonException if they are not CBOR or not of this type
   */
  public <T> T fromCbor(byte[] cbor, Class<T> type) {
    return fromCbor(cbor, 0, type);
  }

  public <T> T fromCbor(byte[] cbor, int offset, Class<T> type) {
    try (JsonParser in = CBOR.createParser(cbor, offset, cbor.length - offset)) {
      return type.cast(decode(in, codecs.of(type)));
    } catch (IOException e) {
      throw new MalformedJsonException("invalid CBOR: " + e.getMessage());
    }
  }

  private static Object decode(byte[] json, Codec codec) throws IOException {
    try (JsonParser in = JSON.createParser(json)) {
      return decode(in, codec);
    } catch (JsonParseException e) {
      // The parser refuses half a surrogate pair in a key, which Docker replaces.
      try (JsonParser in = JSON.createParser(Unicode.repairedEscapes(json).orElseThrow(() -> e))) {
        return decode(in, codec);
      }
    }
  }

  private static Object decode(JsonParser in, Codec codec) throws IOException {
    JsonToken first = in.nextToken();
    if (first == null) {
      return codec.absent();
    }
    try {
      Object value = first == JsonToken.VALUE_NULL ? codec.absent() : codec.read(in);
      if (hasTrailingContent(in)) {
        throw new MalformedJsonException("unexpected content after JSON");
      }
      return value == UnionCodec.NONE ? codec.absent() : value;
    } catch (Mismatch e) {
      throw new MalformedJsonException(e.goMessage());
    }
  }

  private static boolean hasTrailingContent(JsonParser in) throws IOException {
    try {
      return in.nextToken() != null;
    } catch (JsonParseException _) {
      return true;
    }
  }

  private interface Body {
    void writeTo(JsonGenerator out) throws IOException;
  }

  private static byte[] encode(JsonFactory factory, Body body) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      write(factory, bytes, body);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(JsonFactory factory, OutputStream to, Body body) throws IOException {
    try (JsonGenerator out = factory.createGenerator(to)) {
      out.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
      // Truncated output must not look like complete JSON.
      out.disable(JsonGenerator.Feature.AUTO_CLOSE_JSON_CONTENT);
      body.writeTo(out);
    }
  }

  private void write(@Nullable Object value, JsonGenerator out) throws IOException {
    if (value == null) {
      out.writeNull();
    } else if (value instanceof List<?> list) {
      out.writeStartArray();
      for (Object element : list) {
        write(element, out);
      }
      out.writeEndArray();
    } else if (value instanceof Map<?, ?> map) {
      out.writeStartObject();
      for (Map.Entry<?, ?> e : map.entrySet()) {
        out.writeFieldName(String.valueOf(e.getKey()));
        write(e.getValue(), out);
      }
      out.writeEndObject();
    } else if (value instanceof Optional<?> optional) {
      write(optional.orElse(null), out);
    } else if (value instanceof BigInteger huge) {
      out.writeNumber(huge);
    } else {
      Codec codec = codecs.of(value.getClass());
      codec.write(value, out);
    }
  }
}
