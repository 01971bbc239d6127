package dev.waggle.model.template;

import dev.waggle.model.template.Value.GoBool;
import dev.waggle.model.template.Value.GoInt;
import dev.waggle.model.template.Value.Labels;
import dev.waggle.model.template.Value.Nil;
import dev.waggle.model.template.Value.Text;
import java.util.List;
import java.util.Optional;

/** The functions that all templates have: those of Go, and Docker's {@code join}. */
final class Functions {
  static final Signature ONE_STRING = new Signature(1, false, 1);

  /** The maximum length of one escaped byte. */
  static final int ESCAPED_BYTES = 6;

  /**
   * @param minArguments how many arguments the function needs
   * @param strings how many leading arguments must be strings
   */
  record Signature(int minArguments, boolean variadic, int strings) {}

  private Functions() {}

  static Optional<Signature> signature(String name) {
    return Optional.ofNullable(
        switch (name) {
          case "print", "println", "html", "js", "urlquery" -> new Signature(0, true, 0);
          case "and", "or", "eq", "index", "slice", "call" -> new Signature(1, true, 0);
          case "len", "not" -> new Signature(1, false, 0);
          case "ne", "lt", "le", "gt", "ge" -> new Signature(2, false, 0);
          case "printf" -> new Signature(1, true, 1);
          case "join" -> new Signature(0, true, Integer.MAX_VALUE);
          default -> null;
        });
  }

  /** Calls a function. Throws {@link IllegalArgumentException} with Go's message on failure. */
  static Value call(String name, List<Value> args, WorkBudget work) {
    List<Value> rest = args.subList(Math.min(1, args.size()), args.size());
    return switch (name) {
      case "index" -> index(args.get(0), rest, work);
      case "slice" -> slice(args.get(0), rest);
      case "join" -> join(args, work);
      case "len" -> new GoInt(length(args.get(0)));
      case "not" -> new GoBool(!args.get(0).isTrue());
      case "and", "or" -> args.getLast(); // no short circuit
      case "eq" -> new GoBool(Comparisons.equalsAny(args.get(0), rest, work));
      case "ne" -> new GoBool(!Comparisons.equalsAny(args.get(0), rest, work));
      case "lt" -> new GoBool(Comparisons.order(args.get(0), args.get(1)) < 0);
      case "le" -> new GoBool(Comparisons.order(args.get(0), args.get(1)) <= 0);
      case "gt" -> new GoBool(Comparisons.order(args.get(0), args.get(1)) > 0);
      case "ge" -> new GoBool(Comparisons.order(args.get(0), args.get(1)) >= 0);
      case "print" -> new Text(Printer.print(args, work));
      case "println" -> new Text(Printer.println(args, work));
      case "printf" -> new Text(Printf.of(((Text) args.get(0)).bytes(), rest, work));
      case "html" -> new Text(Escapes.html(toEscape(args, work)));
      case "js" -> new Text(Escapes.js(toEscape(args, work)));
      case "urlquery" -> new Text(Escapes.urlQuery(toEscape(args, work)));
      default -> throw new AssertionError("no function " + name);
    };
  }

  private static String toEscape(List<Value> args, WorkBudget work) {
    String bytes = Printer.print(args.stream().map(Value::printable).toList(), work);
    work.step((long) ESCAPED_BYTES * bytes.length());
    return bytes;
  }

  private static Value index(Value first, List<Value> keys, WorkBudget work) {
    if (first instanceof Nil) {
      throw new IllegalArgumentException("index of untyped nil");
    }
    Value item = first;
    for (Value key : keys) {
      if (item instanceof Labels labels) {
        if (!(key instanceof Text text)) {
          throw new IllegalArgumentException(
              key instanceof Nil
                  ? "value is nil; should be of type string"
                  : "value has type " + key.goType() + "; should be string");
        }
        item = labels.get(text.bytes(), work).orElse(new Text(""));
      } else if (item instanceof Text text) {
        int index = position(key, text);
        if (index == text.bytes().length()) {
          throw new IllegalArgumentException("reflect: string index out of range");
        }
        item = new GoInt(text.bytes().charAt(index), true);
      } else {
        throw new IllegalArgumentException("can't index item of type " + item.target().goType());
      }
    }
    return item;
  }

  private static Value slice(Value item, List<Value> bounds) {
    if (item instanceof Nil) {
      throw new IllegalArgumentException("slice of untyped nil");
    }
    if (bounds.size() > 3) {
      throw new IllegalArgumentException("too many slice indexes: " + bounds.size());
    }
    if (!(item instanceof Text text)) {
      throw new IllegalArgumentException("can't slice item of type " + item.target().goType());
    }
    if (bounds.size() == 3) {
      throw new IllegalArgumentException("cannot 3-index slice a string");
    }
    int begin = bounds.isEmpty() ? 0 : position(bounds.get(0), text);
    int end = bounds.size() < 2 ? text.bytes().length() : position(bounds.get(1), text);
    if (begin > end) {
      throw new IllegalArgumentException("invalid slice index: " + begin + " > " + end);
    }
    return new Text(text.bytes().substring(begin, end));
  }

  private static int position(Value key, Text in) {
    if (!(key instanceof GoInt whole)) {
      throw new IllegalArgumentException(
          "cannot index slice/array with " + (key instanceof Nil ? "nil" : "type " + key.goType()));
    }
    if (whole.number() < 0 || whole.number() > in.bytes().length()) {
      throw new IllegalArgumentException("index out of range: " + whole.number());
    }
    return (int) whole.number();
  }

  private static Value join(List<Value> args, WorkBudget work) {
    if (args.isEmpty()) {
      throw new IllegalArgumentException("runtime error: slice bounds out of range [1:0]");
    }
    StringBuilder out = new StringBuilder();
    for (int i = 1; i < args.size(); i++) {
      work.append(out, i > 1 ? ((Text) args.get(0)).bytes() : "");
      work.append(out, ((Text) args.get(i)).bytes());
    }
    return new Text(out.toString());
  }

  private static long length(Value value) {
    if (value instanceof Text text) {
      return text.bytes().length();
    }
    if (value instanceof Labels labels) {
      return labels.labels().size();
    }
    throw new IllegalArgumentException(
        value instanceof Nil
            ? "reflect: call of reflect.Value.Type on zero Value"
            : "len of type " + value.target().goType());
  }
}
