package dev.waggle.json;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Payload;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes an upper bound of a value's CBOR size without encoding it. A repeated string counts in
 * full, though it is written as a reference.
 */
final class SizeBound {
  /** The size of the largest scalars: a decimal fraction, or seconds plus nanoseconds. */
  private static final int MAX_SCALAR_BYTES = 15;

  private SizeBound() {}

  static long of(Codec codec, Object value) {
    if (value instanceof String text) {
      return text(text);
    } else if (codec instanceof RecordCodec record) {
      return record(record, value);
    } else if (codec instanceof OptionalCodec optional) {
      Optional<?> inner = (Optional<?>) value;
      return inner.isPresent() ? of(optional.inner(), inner.get()) : 1;
    } else if (codec instanceof ValueCodec identity) {
      return of(identity.inner(), identity.unwrap(value));
    } else if (codec instanceof EnumCodec words) {
      return text(words.nameOf(value));
    } else if (codec instanceof UnionCodec) {
      return 1
          + text(value.getClass().getSimpleName())
          + of(Codecs.LOG.of(value.getClass()), value);
    } else if (codec instanceof ListCodec list) {
      return list(list.element(), (List<?>) value);
    } else if (codec instanceof MapCodec map) {
      return map(map, (Map<?, ?>) value);
    } else if (value instanceof Extra extra) {
      return of(ExtraCodec.MAP, extra.fields());
    }
    return scalar(value);
  }

  private static long record(RecordCodec codec, Object record) {
    long bytes = 2;
    for (Field field : codec.fields()) {
      Object value = field.get(record);
      if (!field.isOmitted(value, true)) {
        bytes += withHeader(field.name().length()) + of(field.codec(), value);
      }
    }
    return bytes;
  }

  private static long list(Codec element, List<?> list) {
    long bytes = headerSize(list.size());
    for (Object one : list) {
      bytes += of(element, one);
    }
    return bytes;
  }

  private static long map(MapCodec codec, Map<?, ?> map) {
    long bytes = 1 + headerSize(map.size());
    for (Map.Entry<?, ?> one : map.entrySet()) {
      bytes += text(codec.key().write().apply(one.getKey())) + of(codec.element(), one.getValue());
    }
    return bytes;
  }

  private static long scalar(Object value) {
    if (value instanceof Long number) {
      return headerSize(number);
    } else if (value instanceof Boolean) {
      return 1;
    } else if (value instanceof Payload payload) {
      return withHeader(payload.size());
    } else if (value instanceof byte[] bytes) {
      return withHeader(bytes.length);
    } else if (value instanceof Double real) {
      return MAX_SCALAR_BYTES + Math.max(0, Math.getExponent(real)) / Byte.SIZE; // plain notation
    }
    return MAX_SCALAR_BYTES;
  }

  private static long text(String text) {
    int bytes = 0;
    for (int i = 0; i < text.length(); i++) {
      bytes += text.charAt(i) < 0x80 ? 1 : 3;
    }
    return withHeader(bytes);
  }

  private static long withHeader(int bytes) {
    return headerSize(bytes) + bytes;
  }

  /** The CBOR size of an integer, or of the length prefix of a string or list. */
  private static long headerSize(long number) {
    if (number < 0 || number > Integer.MAX_VALUE) {
      return 9;
    }
    return number < 24 ? 1 : number < 1 << 8 ? 2 : number < 1 << 16 ? 3 : 5;
  }
}
