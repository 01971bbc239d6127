package dev.waggle.agent.adapter.csi;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A protobuf message by field numbers. Generated classes would need {@code protoc}, which is native
 * code. As in proto3, empty and zero fields are not written, and missing ones read as empty or 0.
 */
record Proto(UnknownFieldSet fields) {
  static final Proto EMPTY = new Proto(UnknownFieldSet.getDefaultInstance());

  /**
   * @throws CsiFailure if the bytes are not a protobuf message
   */
  static Proto parse(ByteString bytes) {
    try {
      return new Proto(UnknownFieldSet.parseFrom(bytes));
    } catch (InvalidProtocolBufferException _) {
      throw new CsiFailure("the plugin's answer is no CSI message");
    }
  }

  Proto with(int number, long value) {
    return value == 0 ? this : with(number, Field.newBuilder().addVarint(value));
  }

  Proto with(int number, String text) {
    return text.isEmpty() ? this : with(number, ByteString.copyFromUtf8(text));
  }

  Proto with(int number, Proto message) {
    return with(number, message.fields.toByteString());
  }

  Proto with(int number, Stream<Proto> messages) {
    Field.Builder all = Field.newBuilder();
    messages.forEach(one -> all.addLengthDelimited(one.fields.toByteString()));
    return with(number, all);
  }

  Proto with(int number, Map<String, String> map) {
    return with(
        number,
        map.entrySet().stream()
            .map(entry -> EMPTY.with(1, entry.getKey()).with(2, entry.getValue())));
  }

  private Proto with(int number, ByteString bytes) {
    return with(number, Field.newBuilder().addLengthDelimited(bytes));
  }

  private Proto with(int number, Field.Builder field) {
    return new Proto(fields.toBuilder().mergeField(number, field.build()).build());
  }

  long number(int number) {
    return fields.getField(number).getVarintList().stream().reduce(0L, (_, last) -> last);
  }

  String text(int number) {
    return parts(number).reduce(ByteString.EMPTY, (_, last) -> last).toStringUtf8();
  }

  Proto message(int number) {
    return parse(parts(number).reduce(ByteString.EMPTY, ByteString::concat));
  }

  Stream<Proto> messages(int number) {
    return parts(number).map(Proto::parse);
  }

  Map<String, String> map(int number) {
    Map<String, String> map = new TreeMap<>();
    messages(number).forEach(entry -> map.put(entry.text(1), entry.text(2)));
    return map;
  }

  private Stream<ByteString> parts(int number) {
    return fields.getField(number).getLengthDelimitedList().stream();
  }

  /** Omits the values, which may be secrets. */
  @Override
  public String toString() {
    return "Proto" + fields.asMap().keySet();
  }
}
