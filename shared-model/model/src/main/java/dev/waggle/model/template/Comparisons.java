package dev.waggle.model.template;

import dev.waggle.model.template.Value.Complex;
import dev.waggle.model.template.Value.GoBool;
import dev.waggle.model.template.Value.GoInt;
import dev.waggle.model.template.Value.Labels;
import dev.waggle.model.template.Value.Nil;
import dev.waggle.model.template.Value.Real;
import dev.waggle.model.template.Value.Struct;
import dev.waggle.model.template.Value.Text;
import java.util.List;

/** Compares values. Where Go refuses, this throws an {@link IllegalArgumentException}. */
final class Comparisons {
  private static final String INVALID = "invalid type for comparison";

  private Comparisons() {}

  static boolean equalsAny(Value value, List<Value> others, WorkBudget work) {
    if (others.isEmpty()) {
      throw new IllegalArgumentException("missing argument for comparison");
    }
    return others.stream().anyMatch(other -> areEqual(value, other, work));
  }

  private static boolean areEqual(Value a, Value b, WorkBudget work) {
    if (a instanceof Nil || b instanceof Nil) {
      return isNil(a) && isNil(b);
    }
    if (!isScalar(a) && !isScalar(b)) {
      return areSame(a, b, work);
    }
    requireSameKind(a, b);
    if (a instanceof Complex x && b instanceof Complex y) {
      return x.real() == y.real() && x.imaginary() == y.imaginary();
    }
    return a instanceof GoBool ? a.equals(b) : order(a, b) == 0;
  }

  private static boolean areSame(Value a, Value b, WorkBudget work) {
    if (a.getClass() != b.getClass()) {
      throw new IllegalArgumentException(
          Printf.of("non-comparable types %v: %[1]T, %T: %[2]v", List.of(a, b), work));
    }
    if (!isNil(b) && hasMap(b)) {
      throw new IllegalArgumentException(
          Printf.of("non-comparable type %v: %[1]T", List.of(b), work));
    }
    return a.goType().equals(b.goType()); // the context has only one value per type
  }

  static int order(Value a, Value b) {
    if (!isScalar(a) || !isScalar(b)) {
      throw new IllegalArgumentException(INVALID);
    }
    requireSameKind(a, b);
    if (a instanceof GoInt x && b instanceof GoInt y) {
      return Long.compare(x.number(), y.number());
    }
    if (a instanceof Real x && b instanceof Real y) {
      return (int) Math.signum(x.number() - y.number());
    }
    if (a instanceof Text x && b instanceof Text y) {
      return x.bytes().compareTo(y.bytes());
    }
    throw new IllegalArgumentException(INVALID);
  }

  private static void requireSameKind(Value a, Value b) {
    if (a.getClass() != b.getClass()) {
      throw new IllegalArgumentException(
          "incompatible types for comparison: " + a.goType() + " and " + b.goType());
    }
  }

  private static boolean isScalar(Value value) {
    return !(value instanceof Nil || value instanceof Labels || value.target() instanceof Struct);
  }

  /** A service without labels has a nil map. */
  private static boolean isNil(Value value) {
    return !isScalar(value) && !value.isTrue();
  }

  private static boolean hasMap(Value value) {
    return value instanceof Labels
        || (value instanceof Struct struct
            && struct.values().stream().anyMatch(Comparisons::hasMap));
  }
}
