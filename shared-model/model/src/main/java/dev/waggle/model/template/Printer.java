package dev.waggle.model.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.model.template.Value.Complex;
import dev.waggle.model.template.Value.GoBool;
import dev.waggle.model.template.Value.GoInt;
import dev.waggle.model.template.Value.Labels;
import dev.waggle.model.template.Value.Nil;
import dev.waggle.model.template.Value.Pointer;
import dev.waggle.model.template.Value.Real;
import dev.waggle.model.template.Value.Struct;
import dev.waggle.model.template.Value.Text;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes values as Go's package fmt does. */
record Printer(StringBuilder out, WorkBudget work) {
  private static final String FLOAT_VERBS = "vbeEfFgGxX";

  /** The cost of formatting a float, as a number of copied bytes. */
  private static final int FLOAT_COST = 16_000;

  /** Like Go's {@code Sprint}: adds a space between two operands if neither is a string. */
  static String print(List<Value> args, WorkBudget work) {
    Printer printer = new Printer(new StringBuilder(), work);
    for (int i = 0; i < args.size(); i++) {
      boolean spaced =
          i > 0 && !(args.get(i) instanceof Text) && !(args.get(i - 1) instanceof Text);
      printer.put(spaced ? " " : "");
      printer.value(args.get(i), Verb.PLAIN);
    }
    return printer.out.toString();
  }

  static String println(List<Value> args, WorkBudget work) {
    return args.stream()
        .map(arg -> print(List.of(arg), work))
        .collect(Collectors.joining(" ", "", "\n"));
  }

  void put(String bytes) {
    work.append(out, bytes);
  }

  void value(Value value, Verb verb) {
    work.charge((long) verb.width() + Math.max(0, verb.precision()));
    if (value instanceof Nil && verb.isAmong("vT")) {
      put(verb.padded(value.goType()));
    } else if (verb.letter() == 'T') {
      put(verb.padded(verb.truncated(value.goType())));
    } else if (verb.letter() == 'p' && (value instanceof Pointer || value instanceof Labels)) {
      put(verb.padded("0x0")); // Go's address differs from run to run
    } else if (value instanceof Text text && verb.isAmong("vsqxX")) {
      put(verb.padded(string(text.bytes(), verb.isGoSyntax() ? verb.as('q', "") : verb)));
    } else if (value instanceof GoBool flag && verb.isAmong("vt")) {
      put(verb.padded(Boolean.toString(flag.flag())));
    } else if (value instanceof GoInt whole && verb.isAmong("vdboOxXcqU")) {
      put(
          Numbers.integer(
              whole.number(), whole.isByte() && verb.isGoSyntax() ? verb.as('x', "#") : verb));
    } else if (value instanceof Real real && verb.isAmong(FLOAT_VERBS)) {
      work.charge(FLOAT_COST);
      put(Numbers.real(real.number(), verb));
    } else if (value instanceof Complex complex && verb.isAmong(FLOAT_VERBS)) {
      put("(");
      value(new Real(complex.real()), verb);
      value(
          new Real(complex.imaginary()), verb.as(verb.letter() == 'v' ? 'g' : verb.letter(), "+"));
      put("i)");
    } else if (value instanceof Labels labels && !verb.isAmong("w")) {
      map(labels, verb);
    } else if (value.target() instanceof Struct struct && !verb.isAmong("pw")) {
      put(value instanceof Pointer ? "&" : "");
      struct(struct, verb);
    } else {
      put("%!" + Utf8.bytes(verb.letter()) + "(");
      putTyped(value, verb.as(defaultLetter(value), ""));
      put(")");
    }
  }

  /** The verb that {@code %v} means for this value, under which flags have their usual effect. */
  private static char defaultLetter(Value value) {
    if (value instanceof Real || value instanceof Complex) {
      return 'g';
    }
    return value instanceof GoInt ? 'd' : value instanceof GoBool ? 't' : 's';
  }

  /** Prints type and value, such as {@code int=1}. */
  void putTyped(Value value, Verb verb) {
    put(value.goType());
    if (!(value instanceof Nil)) {
      put("=");
      value(value, verb);
    }
  }

  private String string(String whole, Verb verb) {
    if (verb.isAmong("vs")) {
      return verb.truncated(whole);
    }
    work.charge((long) Functions.ESCAPED_BYTES * whole.length());
    if (verb.letter() == 'q') {
      String bytes = verb.truncated(whole);
      return verb.has('#') && Escapes.fitsBackquotes(bytes)
          ? "`" + bytes + "`"
          : Escapes.quoted(bytes, '"', verb.has('+'));
    }
    int length = verb.precision() < 0 ? whole.length() : Math.min(verb.precision(), whole.length());
    String prefix = verb.has('#') && length > 0 ? "0x" : "";
    HexFormat hex = HexFormat.ofDelimiter(verb.has(' ') ? " " + prefix : "");
    return verb.cased(prefix + hex.formatHex(whole.getBytes(ISO_8859_1), 0, length));
  }

  private void map(Labels labels, Verb verb) {
    if (verb.isGoSyntax() && !labels.isTrue()) {
      put(labels.goType() + "(nil)");
      return;
    }
    put(verb.isGoSyntax() ? labels.goType() + "{" : "map[");
    String separator = "";
    for (Map.Entry<String, String> label : labels.labels().entrySet()) {
      work.step((long) label.getKey().length() + label.getValue().length());
      put(separator);
      value(Text.of(label.getKey()), verb);
      put(":");
      value(Text.of(label.getValue()), verb);
      separator = verb.isGoSyntax() ? ", " : " ";
    }
    put(verb.isGoSyntax() ? "}" : "]");
  }

  private void struct(Struct struct, Verb verb) {
    put(verb.isGoSyntax() ? struct.goType() + "{" : "{");
    for (int i = 0; i < struct.names().size(); i++) {
      work.step(0);
      put(i == 0 ? "" : verb.isGoSyntax() ? ", " : " ");
      put(verb.namesFields() ? struct.names().get(i) + ":" : "");
      value(struct.values().get(i), verb);
    }
    put("}");
  }
}
