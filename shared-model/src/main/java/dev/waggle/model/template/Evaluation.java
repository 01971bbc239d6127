package dev.waggle.model.template;

import dev.waggle.model.template.TemplatePart.Command;
import dev.waggle.model.template.TemplatePart.Operand;
import dev.waggle.model.template.TemplatePart.Pipeline;
import dev.waggle.model.template.Value.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Carries a template out, with the complaints of Go's executor. */
final class Evaluation {

  /** More than any container can be given. */
  private static final int MOST = 4 * 1024 * 1024;

  private final String input;
  private final TemplateScope scope;
  private final Work work;
  private final Variables variables;
  private final StringBuilder out = new StringBuilder();
  private Value dot;

  Evaluation(String input, TemplateScope scope, Work work) {
    this.work = work;
    this.input = input;
    this.scope = scope;
    this.dot = scope.root();
    this.variables = new Variables(dot);
  }

  String of(List<TemplatePart> nodes) {
    walk(nodes);
    work.step(out.length());
    return out.toString();
  }

  /** Returns the jump that has ended the walk early, if any. */
  private Optional<TemplatePart.Jump> walk(List<TemplatePart> nodes) {
    for (TemplatePart node : nodes) {
      work.step(0);
      if (node instanceof TemplatePart.Text text) {
        out.append(text.text());
      } else if (node instanceof TemplatePart.Action action) {
        out.append(printed(action.pipeline()));
      } else if (node instanceof TemplatePart.Jump jump) {
        return Optional.of(jump);
      } else if (node instanceof TemplatePart.Branch branch) {
        Optional<TemplatePart.Jump> jump = branch(branch);
        if (jump.isPresent()) {
          return jump;
        }
      }
      if (out.length() > MOST) {
        throw TemplateException.invalid(" the result is longer than " + MOST + " characters");
      }
    }
    return Optional.empty();
  }

  private Optional<TemplatePart.Jump> branch(TemplatePart.Branch branch) {
    int entered = variables.enter();
    Value outer = dot;
    Value value = value(branch.pipeline());
    Optional<TemplatePart.Jump> jump;
    if (branch.word().equals("range")) {
      jump = range(branch, value) ? Optional.empty() : walk(branch.otherwise());
    } else {
      dot = value.isTrue() && branch.word().equals("with") ? value : dot;
      jump = walk(value.isTrue() ? branch.then() : branch.otherwise());
    }
    dot = outer;
    variables.leave(entered);
    return jump;
  }

  /** False if there is nothing to go through. */
  private boolean range(TemplatePart.Branch loop, Value over) {
    if (over instanceof Value.Labels labels) {
      for (Map.Entry<String, String> label : labels.labels().entrySet()) {
        if (!turn(loop, new Text(label.getKey()), new Text(label.getValue()))) {
          break;
        }
      }
      return labels.isTrue();
    }
    if (over instanceof Value.Whole count && loop.pipeline().targets().names().size() < 2) {
      long n = 0;
      while (n < count.number() && turn(loop, count, new Value.Whole(n))) {
        n++;
      }
      return count.number() > 0;
    }
    // Go prints the value, which may be a secret.
    throw fault(
        loop.pipeline().commands().get(0).at(),
        loop.pipeline().shown(),
        "range can't iterate over a " + over.goType());
  }

  /** False after a {@code break}. */
  private boolean turn(TemplatePart.Branch loop, Value key, Value element) {
    work.step(0);
    List<String> names = loop.pipeline().targets().names();
    for (int i = 0; i < names.size(); i++) {
      variables.set(names.get(i), i == names.size() - 1 ? element : key);
    }
    int entered = variables.enter();
    dot = element;
    Optional<TemplatePart.Jump> jump = walk(loop.then());
    variables.leave(entered);
    return !jump.equals(Optional.of(TemplatePart.Jump.BREAK));
  }

  private String printed(Pipeline pipeline) {
    Value value = value(pipeline);
    if (!pipeline.targets().names().isEmpty()) {
      return "";
    }
    if (value instanceof Value.Struct) {
      throw TemplateException.unsupported(
          Position.line(input, pipeline.commands().get(0).at()),
          "printing the struct " + pipeline.shown() + "");
    }
    return value.printed();
  }

  private Value value(Pipeline pipeline) {
    Optional<Value> before = Optional.empty();
    Value value = dot;
    for (Command command : pipeline.commands()) {
      value = value(command, before);
      before = Optional.of(value);
    }
    for (String name : pipeline.targets().names()) {
      if (pipeline.targets().declares()) {
        variables.declare(name, value);
      } else {
        variables.set(name, value);
      }
    }
    return value;
  }

  private Value value(Command command, Optional<Value> before) {
    Operand first = command.operands().get(0);
    boolean given = command.operands().size() > 1 || before.isPresent();
    if (first instanceof TemplatePart.Function function) {
      return call(function, command, before);
    }
    if (given && first instanceof TemplatePart.Field field) {
      throw withArguments(field);
    }
    if (given) {
      throw fault(
          first.at(), first.shown(), "can't give argument to non-function " + first.shown());
    }
    return value(first);
  }

  private TemplateException withArguments(TemplatePart.Field field) {
    List<String> names = field.names();
    Value owner = of(field, dot, names.subList(0, names.size() - 1));
    String name = names.get(names.size() - 1);
    of(field, owner, List.of(name));
    return fault(
        field.at(),
        field.shown(),
        owner instanceof Value.Labels
            ? name + " is not a method but has arguments"
            : name + " has arguments but cannot be invoked as function");
  }

  private Value value(Operand operand) {
    work.step(0);
    if (operand instanceof TemplatePart.Variable variable) {
      return of(variable, variables.get(variable.name()), variable.names());
    }
    if (operand instanceof TemplatePart.Field field) {
      return of(field, dot, field.names());
    }
    if (operand instanceof TemplatePart.Group group) {
      return of(group, value(group.pipeline()), group.names());
    }
    if (operand instanceof TemplatePart.Constant constant) {
      return constant.value();
    }
    if (operand instanceof TemplatePart.Function function) {
      return call(function, new Command(List.of(operand)), Optional.empty());
    }
    return dot;
  }

  private Value of(Operand at, Value from, List<String> names) {
    Value value = from;
    for (String name : names) {
      value = field(at, value, name);
    }
    return value;
  }

  private Value field(Operand at, Value owner, String name) {
    if (owner instanceof Value.Labels labels) {
      String label = labels.labels().get(name);
      if (label == null) {
        throw fault(at.at(), at.shown(), "map has no entry for key " + TemplatePart.quoted(name));
      }
      return new Text(label);
    }
    Value found = owner instanceof Value.Struct struct ? struct.fields().get(name) : null;
    if (found == null) {
      throw fault(
          at.at(), at.shown(), "can't evaluate field " + name + " in type " + owner.goType());
    }
    return found;
  }

  private Value call(TemplatePart.Function function, Command command, Optional<Value> before) {
    String name = function.name();
    List<Operand> operands = command.operands().subList(1, command.operands().size());
    int count = operands.size() + before.map(b -> 1).orElse(0);
    boolean more = Functions.takesMore(name);
    if (count < Functions.least(name) || count > Functions.least(name) && !more) {
      throw fault(
          function.at(),
          name,
          "wrong number of args for "
              + name
              + ": want "
              + (more ? "at least " : "")
              + Functions.least(name)
              + " got "
              + count);
    }
    List<Value> args = new ArrayList<>();
    for (Operand operand : operands) {
      args.add(argument(name, operand));
    }
    before.ifPresent(args::add);
    work.step(Functions.work(name, args));
    try {
      return called(name, args);
    } catch (IllegalArgumentException e) {
      throw fault(command.at(), command.shown(), "error calling " + name + ": " + e.getMessage());
    }
  }

  private Value argument(String function, Operand operand) {
    if (Functions.takesTexts(function)
        && operand instanceof TemplatePart.Constant constant
        && !(constant.value() instanceof Text)) {
      throw fault(operand.at(), operand.shown(), "expected string; found " + operand.shown());
    }
    Value value = value(operand);
    if (Functions.takesTexts(function) && !(value instanceof Text)) {
      throw fault(
          operand.at(),
          operand.shown(),
          "wrong type for value; expected string; got " + value.goType());
    }
    return value;
  }

  private Value called(String name, List<Value> args) {
    Optional<UnaryOperator<String>> own = scope.function(name);
    if (own.isEmpty()) {
      return Functions.call(name, args);
    }
    if (!(args.get(0) instanceof Text text)) {
      throw new IllegalArgumentException(
          "wrong type for value; expected string; got " + args.get(0).goType());
    }
    String given = own.get().apply(text.text());
    work.step(given.length());
    return new Text(given);
  }

  private TemplateException fault(int at, String context, String what) {
    return TemplateException.invalid(
        Position.of(input, at)
            + ": executing \""
            + Template.NAME
            + "\" at <"
            + context
            + ">: "
            + what);
  }
}
