package dev.waggle.model.template;

import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;

/** A node of a parsed template. */
sealed interface TemplatePart {
  /** A node that an error message can point to. */
  sealed interface Located {
    /** The byte offset that Go reports for this node. */
    int at();

    String shown();
  }

  record Plain(String bytes) implements TemplatePart {}

  record Action(Pipeline pipeline) implements TemplatePart {}

  /** {@code if}, {@code with} or {@code range}. */
  record Branch(
      String word, Pipeline pipeline, List<TemplatePart> then, List<TemplatePart> otherwise)
      implements TemplatePart {}

  enum Jump implements TemplatePart {
    BREAK,
    CONTINUE
  }

  /** {@code template}, or the place of a {@code block}. */
  record Include(String name, Optional<Pipeline> data, int at) implements TemplatePart, Located {
    @Override
    public String shown() {
      return "{{template "
          + Escapes.quoted(name)
          + data.map(given -> " " + given.shown()).orElse("")
          + "}}";
    }
  }

  /** The variables that receive a pipeline's value, by declaration or by assignment. */
  record Targets(List<String> names, boolean declares) {
    String shown() {
      return names.isEmpty() ? "" : String.join(", ", names) + (declares ? " := " : " = ");
    }
  }

  sealed interface Operand extends Located {
    default String shownInside() {
      return this instanceof Pipeline ? "(" + shown() + ")" : shown();
    }
  }

  /** Commands that each receive the previous one's result. In parentheses, it is an operand. */
  record Pipeline(Targets targets, List<Command> commands, int at) implements Operand {
    @Override
    public String shown() {
      StringJoiner shown = new StringJoiner(" | ", targets.shown(), "");
      for (Command command : commands) { // a stream would take much stack at each level
        shown.add(command.shown());
      }
      return shown.toString();
    }
  }

  /** An operand, with arguments if it is a function. */
  record Command(List<Operand> operands, int at) implements Located {
    @Override
    public String shown() {
      StringJoiner shown = new StringJoiner(" ");
      for (Operand operand : operands) {
        shown.add(operand.shownInside());
      }
      return shown.toString();
    }
  }

  /** A field chain on the dot, a variable, or the result of a function or pipeline. */
  record Fields(Operand owner, List<String> names, int at) implements Operand {
    @Override
    public String shown() {
      return (owner instanceof Dot ? "" : owner.shownInside()) + "." + String.join(".", names);
    }
  }

  record Variable(String shown, int at) implements Operand {}

  record Dot(int at) implements Operand {
    @Override
    public String shown() {
      return ".";
    }
  }

  record FunctionName(String shown, int at) implements Operand {}

  /** A constant; without a value if it overflows an int. */
  record Constant(Optional<Value> value, String shown, int at) implements Operand {}
}
