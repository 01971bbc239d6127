package dev.waggle.model.constraint;

/**
 * One condition on a node, such as {@code node.labels.zone==a}; made by {@link ConstraintParser}.
 */
public record Constraint(String key, Operator operator, String value) {

  /** Compares the node's whole attribute with the value, ignoring case. */
  public enum Operator {
    EQUAL("=="),
    NOT_EQUAL("!=");

    private final String sign;

    Operator(String sign) {
      this.sign = sign;
    }

    public String sign() {
      return sign;
    }
  }

  /** Whether an attribute's value satisfies the constraint. A missing attribute is "". */
  boolean accepts(String actual) {
    return actual.equalsIgnoreCase(value) == (operator == Operator.EQUAL);
  }

  @Override
  public String toString() {
    return key + operator.sign() + value;
  }
}
