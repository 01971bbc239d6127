package dev.waggle.model.template;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A Go value in the evaluation of a template. */
sealed interface Value {
  /** {@code nil}, and the data of a template that is called without any. */
  Value NIL = new Nil();

  String goType();

  /** Whether the value counts as true in a condition, which means that it is not empty. */
  boolean isTrue();

  /** Dereferences a pointer. Any other value returns itself. */
  default Value target() {
    return this;
  }

  /** The value that an action prints. */
  default Value printable() {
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
  record GoInt(long number, boolean isByte) implements Value {
    GoInt(long number) {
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

  record GoBool(boolean flag) implements Value {
    @Override
    public String goType() {
      return "bool";
    }

    @Override
    public boolean isTrue() {
      return flag;
    }
  }

  /** Labels, sorted by key. They are converted to byte strings only when read. */
  record Labels(Map<String, String> labels) implements Value {
    Optional<Text> get(String key, WorkBudget work) {
      Optional<String> label = Optional.ofNullable(labels.get(Utf8.text(key)));
      work.charge(label.orElse("").length());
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
    /** Looks up a field, also in the embedded {@code Context}. */
    Optional<Value> field(String name) {
      if (names.contains(name)) {
        return Optional.of(values.get(names.indexOf(name)));
      }
      return names.contains("Context")
          ? ((Struct) values.getFirst()).field(name)
          : Optional.empty();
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
