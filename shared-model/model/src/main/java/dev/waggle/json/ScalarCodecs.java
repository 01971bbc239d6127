package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;

/** The codecs of strings, booleans and numbers. */
final class ScalarCodecs {
  private static final long UINT32_MAX = 0xffff_ffffL;
  private static final BigInteger NANOS = BigInteger.valueOf(1_000_000_000);

  static final Codec TEXT = new Text();
  static final Codec BOOL = new Bool();
  static final Codec INT = new Int();
  static final Codec DOUBLE = new DoubleCodec();
  static final Codec DURATION = new Nanos();

  private ScalarCodecs() {}

  /** The codec of a {@code long} that a client knows as this Go type. */
  static Codec number(String goType) {
    return new LongCodec(goType);
  }

  private static long readLong(JsonParser in, String goType) throws IOException {
    JsonToken token = in.currentToken();
    if (token == JsonToken.VALUE_NUMBER_FLOAT) {
      throw Mismatch.number(in, goType);
    }
    if (token != JsonToken.VALUE_NUMBER_INT) {
      throw Mismatch.at(in, goType);
    }
    if (in.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
      throw Mismatch.number(in, goType);
    }
    return in.getLongValue();
  }

  private static final class Text implements Codec {
    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
      out.writeString(CborOutput.writable((String) value, out));
    }

    @Override
    public Object read(JsonParser in) throws IOException {
      if (in.currentToken() != JsonToken.VALUE_STRING) {
        throw Mismatch.at(in, goType());
      }
      return Unicode.repaired(in.getText());
    }

    @Override
    public Object absent() {
      return "";
    }

    @Override
    public String goType() {
      return "string";
    }
  }

  private static final class Bool implements Codec {
    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
      out.writeBoolean((Boolean) value);
    }

    @Override
    public Object read(JsonParser in) throws IOException {
      JsonToken token = in.currentToken();
      if (token == null || !token.isBoolean()) {
        throw Mismatch.at(in, goType());
      }
      return in.getBooleanValue();
    }

    @Override
    public Object absent() {
      return false;
    }

    @Override
    public String goType() {
      return "bool";
    }
  }

  private record LongCodec(String goType) implements Codec {
    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
      if (!fits((Long) value)) {
        CborOutput.markLossy(out);
      }
      out.writeNumber((Long) value);
    }

    private boolean fits(long value) {
      return value < 0 ? !goType.startsWith("u") : value <= UINT32_MAX || !goType.equals("uint32");
    }

    @Override
    public Object read(JsonParser in) throws IOException {
      long value = readLong(in, goType);
      if (!fits(value)) {
        throw Mismatch.number(in, goType);
      }
      return value;
    }

    @Override
    public Object absent() {
      return 0L;
    }
  }

  private static final class Int implements Codec {
    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
      out.writeNumber((Integer) value);
    }

    @Override
    public Object read(JsonParser in) throws IOException {
      long value = readLong(in, goType());
      if (value != (int) value) {
        throw Mismatch.number(in, goType());
      }
      return (int) value;
    }

    @Override
    public Object absent() {
      return 0;
    }

    @Override
    public String goType() {
      return "int32";
    }
  }

  /** Writes a double as clients expect it: {@code 0}, not {@code 0.0}, and without exponent. */
  private static final class DoubleCodec implements Codec {
    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
      BigDecimal exact = BigDecimal.valueOf((Double) value).stripTrailingZeros();
      if (!value.equals(exact.doubleValue())) {
        CborOutput.markLossy(out); // negative zero
      }
      out.writeNumber(exact.scale() < 0 ? exact.setScale(0) : exact);
    }

    @Override
    public Object read(JsonParser in) throws IOException {
      JsonToken token = in.currentToken();
      if (token == null || !token.isNumeric()) {
        throw Mismatch.at(in, goType());
      }
      double value = in.getDoubleValue();
      if (!Double.isFinite(value)) {
        throw Mismatch.number(in, goType());
      }
      return value;
    }

    @Override
    public Object absent() {
      return 0.0;
    }

    @Override
    public String goType() {
      return "float32";
    }
  }

  /** A duration is a whole number of nanoseconds. */
  private static final class Nanos implements Codec {
    @Override
    public void write(Object value, JsonGenerator out) throws IOException {
      Duration d = (Duration) value;
      BigInteger nanos =
          BigInteger.valueOf(d.getSeconds()).multiply(NANOS).add(BigInteger.valueOf(d.getNano()));
      out.writeNumber(nanos.longValueExact());
    }

    @Override
    public Object read(JsonParser in) throws IOException {
      return Duration.ofNanos(readLong(in, goType()));
    }

    @Override
    public Object absent() {
      return Duration.ZERO;
    }

    @Override
    public String goType() {
      return "time.Duration";
    }
  }
}
