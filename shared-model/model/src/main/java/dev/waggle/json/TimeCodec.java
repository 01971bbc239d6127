package dev.waggle.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.waggle.model.meta.Times;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;

/** Points in time: RFC 3339 in UTC with trailing zeros cut; in the log seconds and nanoseconds. */
record TimeCodec(boolean log) implements Codec {
  private static final DateTimeFormatter RFC3339_NANO =
      new DateTimeFormatterBuilder()
          .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .appendLiteral('Z')
          .toFormatter()
          .withZone(ZoneOffset.UTC);
  private static final long YEAR_0 = Instant.parse("0000-01-01T00:00:00Z").getEpochSecond();
  private static final long YEAR_10000 = Instant.parse("9999-12-31T23:59:59Z").getEpochSecond() + 1;

  @Override
  public void write(Object value, JsonGenerator out) throws IOException {
    Instant time = (Instant) value;
    if (!log) {
      out.writeString(text(time));
      return;
    }
    out.writeStartArray(time, 2);
    out.writeNumber(time.getEpochSecond());
    out.writeNumber(time.getNano());
    out.writeEndArray();
  }

  /** Formats four-digit years by hand: the formatter costs a sixth of encoding a task. */
  static String text(Instant time) {
    long seconds = time.getEpochSecond();
    if (seconds < YEAR_0 || seconds >= YEAR_10000) {
      return RFC3339_NANO.format(time);
    }
    LocalDateTime at = LocalDateTime.ofEpochSecond(seconds, 0, ZoneOffset.UTC);
    char[] text = "0000-00-00T00:00:00.000000000Z".toCharArray();
    putDigits(at.getYear(), text, 3);
    putDigits(at.getMonthValue(), text, 6);
    putDigits(at.getDayOfMonth(), text, 9);
    putDigits(at.getHour(), text, 12);
    putDigits(at.getMinute(), text, 15);
    putDigits(at.getSecond(), text, 18);
    putDigits(time.getNano(), text, 28);
    int end = time.getNano() == 0 ? 19 : 29;
    while (end > 19 && text[end - 1] == '0') {
      end--;
    }
    text[end] = 'Z';
    return new String(text, 0, end + 1);
  }

  private static void putDigits(int number, char[] text, int last) {
    for (int left = number, at = last; left > 0; left /= 10, at--) {
      text[at] = (char) ('0' + left % 10);
    }
  }

  @Override
  public Object read(JsonParser in) throws IOException {
    return in.currentToken() == JsonToken.START_ARRAY && log ? readPair(in) : readText(in);
  }

  private Instant readPair(JsonParser in) throws IOException {
    in.nextToken();
    long seconds = in.getLongValue();
    in.nextToken();
    long nanos = in.getLongValue();
    if (in.nextToken() != JsonToken.END_ARRAY) {
      throw Mismatch.at(in, goType());
    }
    return Instant.ofEpochSecond(seconds, nanos);
  }

  private Instant readText(JsonParser in) throws IOException {
    if (in.currentToken() != JsonToken.VALUE_STRING) {
      throw Mismatch.at(in, goType());
    }
    try {
      return OffsetDateTime.parse(in.getText()).toInstant();
    } catch (DateTimeException _) {
      throw new MalformedJsonException(
          "parsing time \"\\\"" + in.getText() + "\\\"\": not a time as in RFC 3339");
    }
  }

  @Override
  public Object absent() {
    return Times.NEVER;
  }

  @Override
  public String goType() {
    return "time.Time";
  }
}
