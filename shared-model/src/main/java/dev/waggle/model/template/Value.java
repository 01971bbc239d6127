package dev.waggle.model.template;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What a part of a template stands for. */
sealed interface Value {
  /** {@code nil}, and the data of a template that is called without any. */
  Value NIL = new Nil();

  /** Go's name of its type. */
  String goType();

  /** Whether a condition takes it as true: whether it is not empty. */
  boolean isTrue();

  /** What it points to, if it is a pointer. */
  default Value target() {
    return this;
  }

  /** What an action prints for it. */
  default Value shown() {
    return this instanceof Nil ? new Text("<no value>") : target();
  }

  record Nil() implements Value {
    @Override
    public String goType() {
      return "<nil>";
    }

    @Override
    public boolean isTrue() {
      return false;
    }
  }

  record Text(String bytes) implements Value {
    static Text of(String text) {
      return new Text(Utf8.bytes(text));
    }

    @Override
    public String goType() {
      return "string";
    }

    @Override
    public boolean isTrue() {
      return !bytes.isEmpty();
    }
  }

  /** An integer; {@code index} of a string gives a byte. */
  record Whole(long number, boolean isByte) implements Value {
    Whole(long number) {
      this(number, false);
    }

    @Override
    public String goType() {
      return isByte ? "uint8" : "int";
    }

    @Override
    public boolean isTrue() {
      return number != 0;
    }
  }

  record Real(double number) implements Value {
    @Override
    public String goType() {
      return "float64";
    }

    @Override
    public boolean isTrue() {
      return number != 0;
    }
  }

  record Complex(double real, double imaginary) implements Value {
    @Override
    public String goType() {
      return "complex128";
    }

    @Override
    public boolean isTrue() {
      return real != 0 || imaginary != 0;
    }
  }

  record Flag(boolean flag) implements Value {
    @Override
    public String goType() {
      return "bool";
    }

    @Override
    public boolean isTrue() {
      return flag;
    }
  }

  /** Labels, sorted by key. They are text until a template reads them. */
  record Labels(Map<String, String> labels) implements Value {
    Optional<Text> get(String key, Work work) {
      Optional<String> label = Optional.ofNullable(labels.get(Utf8.text(key)));
      work.bytes(label.orElse("").length());
      return label.map(Text::of);
    }

    @Override
    public String goType() {
      return "map[string]string";
    }

    @Override
    public boolean isTrue() {
      return !labels.isEmpty();
    }
  }

  record Struct(String goType, List<String> names, List<Value> values) implements Value {
    /** Also finds the fields of the embedded {@code Context}. */
    Optional<Value> field(String name) {
      if (names.contains(name)) {
        return Optional.of(values.get(names.indexOf(name)));
      }
      return names.contains("Context") ? ((Struct) values.get(0)).field(name) : Optional.empty();
    }

    @Override
    public boolean isTrue() {
      return true;
    }
  }

  record Pointer(Value target) implements Value {
    @Override
    public String goType() {
      return "*" + target.goType();
    }

    @Override
    public boolean isTrue() {
      return true;
    }
  }
}
