package dev.waggle.protocol.compact;

import java.io.ByteArrayOutputStream;

/** Bit-packs random ids, which do not compress: 130 bits for an id, 48 for a short id. */
enum PackedIds {
  ID(36, 5, 26, 25),
  SHORT_ID(16, 6, 24, 12);

  private final int radix;
  private final int groupDigits;
  private final int groupBits;
  private final int length;

  PackedIds(int radix, int groupDigits, int groupBits, int length) {
    this.radix = radix;
    this.groupDigits = groupDigits;
    this.groupBits = groupBits;
    this.length = length;
  }

  boolean fits(String text) {
    boolean fits = text.length() == length;
    for (int i = 0; fits && i < length; i++) {
      int digit = Character.digit(text.charAt(i), radix);
      fits = digit >= 0 && Character.forDigit(digit, radix) == text.charAt(i);
    }
    return fits;
  }

  static final class Sink {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private long pending;
    private int bits;

    void write(PackedIds form, String text) {
      for (int at = 0; at < form.length; at += form.groupDigits) {
        pending |= Long.parseLong(text, at, at + form.groupDigits, form.radix) << bits;
        bits += form.groupBits;
        flushDownTo(Byte.SIZE - 1);
      }
    }

    byte[] finish() {
      flushDownTo(0);
      return bytes.toByteArray();
    }

    private void flushDownTo(int left) {
      for (; bits > left; bits -= Byte.SIZE) {
        bytes.write((int) pending);
        pending >>>= Byte.SIZE;
      }
    }
  }

  static final class Source {
    private final byte[] bytes;
    private int next;
    private long pending;
    private int bits;

    Source(byte[] bytes) {
      this.bytes = bytes;
    }

    String read(PackedIds form) {
      char[] text = new char[form.length];
      for (int at = 0; at < form.length; at += form.groupDigits) {
        int group = readBits(form.groupBits);
        for (int i = form.groupDigits - 1; i >= 0; i--) {
          text[at + i] = Character.forDigit(group % form.radix, form.radix);
          group /= form.radix;
        }
      }
      return new String(text);
    }

    private int readBits(int count) {
      for (; bits < count; bits += Byte.SIZE) {
        if (next == bytes.length) {
          throw new IllegalArgumentException("it has fewer ids than rows");
        }
        pending |= (bytes[next++] & 0xffL) << bits;
      }
      int value = (int) (pending & ((1L << count) - 1));
      pending >>>= count;
      bits -= count;
      return value;
    }
  }
}
