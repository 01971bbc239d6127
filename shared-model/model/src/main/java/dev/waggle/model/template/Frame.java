package dev.waggle.model.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waggle.model.template.TemplatePart.Command;
import dev.waggle.model.template.TemplatePart.Constant;
import dev.waggle.model.template.TemplatePart.Dot;
import dev.waggle.model.template.TemplatePart.Fields;
import dev.waggle.model.template.TemplatePart.FunctionName;
import dev.waggle.model.template.TemplatePart.Located;
import dev.waggle.model.template.TemplatePart.Operand;
import dev.waggle.model.template.TemplatePart.Pipeline;
import dev.waggle.model.template.TemplatePart.Variable;
import dev.waggle.model.template.Value.Labels;
import dev.waggle.model.template.Value.Nil;
import dev.waggle.model.template.Value.Struct;
import dev.waggle.model.template.Value.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** One call of a named template: it has the variables, and evaluates the pipelines. */
final class Frame {
  /** The one method of Docker's context. It expands its argument as a template. */
  private static final String EXPAND = "Expand";

  private final String input;
  private final String template;
  private final TemplateScope scope;
  private final WorkBudget work;
  private final Variables variables;

  /** The node evaluated last. As in Go, errors point to it. */
  private Located last = new Dot(0);

  /**
   * @param piped the previous command's result, which is the last argument
   */
  private record Arguments(List<Operand> written, Optional<Value> piped) {
    static final Arguments NONE = new Arguments(List.of(), Optional.empty());

    int count() {
      return written.size() + (piped.isPresent() ? 1 : 0);
    }
  }

  Frame(String input, String template, TemplateScope scope, WorkBudget work, Value data) {
    this.input = input;
    this.template = template;
    this.scope = scope;
    this.work = work;
    this.variables = new Variables(data);
  }

  Frame forTemplate(String other, Value data) {
    return new Frame(input, other, scope, work, data);
  }

  Variables variables() {
    return variables;
  }

  /** The parser accepts some undefined variables, such as one from the other {@code if} branch. */
  Value variable(String name) {
    work.charge(name.length());
    return variables.get(name).orElseThrow(() -> fault("undefined variable: " + name));
  }

  void assign(String name, Value value) {
    variable(name);
    variables.set(name, value);
  }

  Value value(Pipeline pipeline, Value dot) {
    work.descend(WorkBudget.PIPELINE);
    last = pipeline;
    Optional<Value> piped = Optional.empty();
    for (Command command : pipeline.commands()) {
      List<Operand> operands = command.operands();
      Operand first = operands.getFirst();
      piped =
          Optional.of(
              operand(
                  first, command, new Arguments(operands.subList(1, operands.size()), piped), dot));
      if (first instanceof Constant && piped.get() instanceof Nil) {
        throw fault("nil is not a command");
      }
    }
    Value value = piped.orElseThrow();
    for (String name : pipeline.targets().names()) {
      if (pipeline.targets().declares()) {
        work.charge(name.length());
        variables.declare(name, value);
      } else {
        assign(name, value);
      }
    }
    work.ascend(WorkBudget.PIPELINE);
    return value;
  }

  /**
   * @param site the node that the error points to if a function fails
   */
  private Value operand(Operand operand, Located site, Arguments actuals, Value dot) {
    work.step(0);
    last = operand instanceof Pipeline ? last : operand;
    if (operand instanceof FunctionName function) {
      return call(function.sourceText(), site, actuals, dot);
    }
    if (operand instanceof Fields fields) {
      return fields(fields, actuals, dot);
    }
    if (actuals.count() > 0) {
      throw fault("can't give argument to non-function " + operand.sourceText());
    }
    if (operand instanceof Pipeline pipeline) {
      return value(pipeline, dot);
    }
    if (operand instanceof Constant constant) {
      return constant.value().orElseThrow(() -> fault(constant.sourceText() + " overflows int"));
    }
    return operand instanceof Variable ? variable(operand.sourceText()) : dot;
  }

  private Value fields(Fields fields, Arguments actuals, Value dot) {
    Operand owner = fields.owner();
    Value value = dot;
    if (owner instanceof Variable) {
      value = variable(owner.sourceText());
    } else if (!(owner instanceof Dot)) {
      value = operand(owner, owner, Arguments.NONE, dot);
    }
    for (int i = 0; i < fields.names().size(); i++) {
      String name = fields.names().get(i);
      work.charge(name.length());
      Arguments fieldArgs = i == fields.names().size() - 1 ? actuals : Arguments.NONE;
      value =
          name.equals(EXPAND) && value.goType().endsWith("Context")
              ? call(EXPAND, fields, fieldArgs, dot)
              : field(value, name, fieldArgs.count() > 0);
    }
    return value;
  }

  private Value field(Value owner, String name, boolean hasArguments) {
    if (owner instanceof Nil) {
      throw fault("nil data; no entry for key " + Escapes.quoted(name));
    }
    if (owner instanceof Labels labels) {
      if (hasArguments) {
        throw fault(name + " is not a method but has arguments");
      }
      return labels
          .get(name, work)
          .orElseThrow(() -> fault("map has no entry for key " + Escapes.quoted(name)));
    }
    Optional<Value> found =
        owner.target() instanceof Struct struct ? struct.field(name) : Optional.empty();
    if (found.isPresent() && hasArguments) {
      throw fault(name + " has arguments but cannot be invoked as function");
    }
    return found.orElseThrow(
        () -> fault("can't evaluate field " + name + " in type " + owner.goType()));
  }

  private Value call(String name, Located site, Arguments actuals, Value dot) {
    Functions.Signature signature = Functions.signature(name).orElse(Functions.ONE_STRING);
    if (actuals.count() < signature.minArguments()
        || (actuals.count() > signature.minArguments() && !signature.variadic())) {
      String wanted = (signature.variadic() ? "at least " : "") + signature.minArguments();
      throw fault(
          "wrong number of args for " + name + ": want " + wanted + " got " + actuals.count());
    }
    List<Value> args = new ArrayList<>();
    for (int i = 0; i < actuals.count(); i++) {
      Operand written = i < actuals.written().size() ? actuals.written().get(i) : null;
      Value value =
          written == null
              ? actuals.piped().orElseThrow()
              : operand(written, written, Arguments.NONE, dot);
      if (i < signature.strings() && !(value instanceof Text)) {
        throw notAString(value, written instanceof Constant);
      }
      if (name.equals(value.isTrue() ? "or" : "and")) {
        return value; // the rest is not evaluated
      }
      work.charge(value instanceof Text text ? text.bytes().length() : 0);
      args.add(value);
    }
    try {
      return switch (name) {
        case EXPAND -> expand((Text) args.getFirst());
        case "call" -> throw notAFunction(args.getFirst(), actuals);
        default ->
            scope.functions().containsKey(name)
                ? callScoped(name, (Text) args.getFirst())
                : Functions.call(name, args, work);
      };
    } catch (IllegalArgumentException e) {
      throw fault(site, "error calling " + name + ": " + e.getMessage());
    }
  }

  private TemplateException notAString(Value value, boolean constant) {
    if (value instanceof Nil) {
      return fault(constant ? "cannot assign nil to string" : "invalid value; expected string");
    }
    return fault(
        constant
            ? "expected string; found " + last.sourceText()
            : "wrong type for value; expected string; got " + value.goType());
  }

  /** {@code call} always fails, because no value in Docker's context is a function. */
  private static IllegalArgumentException notAFunction(Value value, Arguments actuals) {
    String piped = value instanceof Text text ? text.bytes() : "<" + value.goType() + " Value>";
    String shown = actuals.written().isEmpty() ? piped : actuals.written().getFirst().sourceText();
    return new IllegalArgumentException(
        value instanceof Nil
            ? "call of nil"
            : "non-function " + shown + " of type " + value.goType());
  }

  private Value expand(Text inner) {
    try {
      return new Text(Template.expandBytes(inner.bytes(), scope, work));
    } catch (TemplateException e) {
      work.charge(e.text().length()); // each nesting level copies the message
      throw e.isLimit() ? e : new IllegalArgumentException(Utf8.bytes(e.text()), e);
    }
  }

  private Value callScoped(String name, Text argument) {
    byte[] result =
        Objects.requireNonNull(scope.functions().get(name)).apply(Utf8.text(argument.bytes()));
    work.step(result.length);
    return new Text(new String(result, ISO_8859_1));
  }

  TemplateException fault(String what) {
    return fault(last, what);
  }

  TemplateException fault(Located where, String what) {
    return TemplateException.invalid(
        "%s: executing %s at <%s>: %s"
            .formatted(
                Position.of(input, where.at()),
                Escapes.quoted(template),
                where.sourceText(),
                what));
  }
}
