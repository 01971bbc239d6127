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

    String sourceText();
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
    public String sourceText() {
      return "{{template "
          + Escapes.quoted(name)
          + data.map(given -> " " + given.sourceText()).orElse("")
          + "}}";
    }
  }

  /** The variables that receive a pipeline's value, by declaration or by assignment. */
  record Targets(List<String> names, boolean declares) {
    String sourceText() {
      return names.isEmpty() ? "" : String.join(", ", names) + (declares ? " := " : " = ");
    }
  }

  sealed interface Operand extends Located {
    default String shownInside() {
      return this instanceof Pipeline ? "(" + sourceText() + ")" : sourceText();
    }
  }

  /** Commands that each receive the previous one's result. In parentheses, it is an operand. */
  record Pipeline(Targets targets, List<Command> commands, int at) implements Operand {
    @Override
    public String sourceText() {
      StringJoiner sourceText = new StringJoiner(" | ", targets.sourceText(), "");
      for (Command command : commands) { // a stream would take much stack at each level
        sourceText.add(command.sourceText());
      }
      return sourceText.toString();
    }
  }

  /** An operand, with arguments if it is a function. */
  record Command(List<Operand> operands, int at) implements Located {
    @Override
    public String sourceText() {
      StringJoiner sourceText = new StringJoiner(" ");
      for (Operand operand : operands) {
        sourceText.add(operand.shownInside());
      }
      return sourceText.toString();
    }
  }

  /** A field chain on the dot, a variable, or the result of a function or pipeline. */
  record Fields(Operand owner, List<String> names, int at) implements Operand {
    @Override
    public String sourceText() {
      return (owner instanceof Dot ? "" : owner.shownInside()) + "." + String.join(".", names);
    }
  }

  record Variable(String sourceText, int at) implements Operand {}

  record Dot(int at) implements Operand {
    @Override
    public String sourceText() {
      return ".";
    }
  }

  record FunctionName(String sourceText, int at) implements Operand {}

  /** A constant; without a value if it overflows an int. */
  record Constant(Optional<Value> value, String sourceText, int at) implements Operand {}
}
