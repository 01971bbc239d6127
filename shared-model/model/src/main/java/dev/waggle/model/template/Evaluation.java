package dev.waggle.model.template;

import dev.waggle.model.template.TemplatePart.Action;
import dev.waggle.model.template.TemplatePart.Branch;
import dev.waggle.model.template.TemplatePart.Include;
import dev.waggle.model.template.TemplatePart.Jump;
import dev.waggle.model.template.TemplatePart.Plain;
import dev.waggle.model.template.Value.GoInt;
import dev.waggle.model.template.Value.Labels;
import dev.waggle.model.template.Value.Nil;
import dev.waggle.model.template.Value.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Executes the blocks of a template, and collects the result. */
final class Evaluation {
  private final Map<String, List<TemplatePart>> templates;
  private final WorkBudget work;
  private final StringBuilder out = new StringBuilder();

  Evaluation(Map<String, List<TemplatePart>> templates, WorkBudget work) {
    this.templates = templates;
    this.work = work;
  }

  String run(Frame frame) {
    walk(templates.getOrDefault(Template.NAME, List.of()), frame, frame.variable("$"));
    return out.toString();
  }

  /** Returns the jump that has ended the walk early, if any. */
  private Optional<Jump> walk(List<TemplatePart> parts, Frame frame, Value dot) {
    work.descend(WorkBudget.BLOCK);
    Optional<Jump> jump = Optional.empty();
    for (int i = 0; i < parts.size() && jump.isEmpty(); i++) {
      work.step(0);
      TemplatePart part = parts.get(i);
      switch (part) {
        case Plain plain -> work.append(out, plain.bytes());
        case Action action -> {
          Value value = frame.value(action.pipeline(), dot);
          if (action.pipeline().targets().names().isEmpty()) {
            new Printer(out, work).value(value.printable(), Verb.PLAIN);
          }
        }
        case Include include -> include(include, frame, dot);
        case Branch branch -> jump = branch(branch, frame, dot);
        case Jump taken -> jump = Optional.of(taken);
      }
    }
    work.ascend(WorkBudget.BLOCK);
    return jump;
  }

  private void include(Include include, Frame frame, Value dot) {
    work.step(include.name().length());
    List<TemplatePart> body = templates.get(include.name());
    if (body == null) {
      throw frame.fault(include, "template " + Escapes.quoted(include.name()) + " not defined");
    }
    Value data = include.data().map(arg -> frame.value(arg, dot)).orElse(Value.NIL);
    walk(body, frame.forTemplate(include.name(), data), data);
  }

  private Optional<Jump> branch(Branch branch, Frame frame, Value dot) {
    int scopeMark = frame.variables().enter();
    Value value = frame.value(branch.pipeline(), dot);
    Optional<Jump> jump = Optional.empty();
    if (!branch.word().equals("range")) {
      Value inner = value.isTrue() && branch.word().equals("with") ? value : dot;
      jump = walk(value.isTrue() ? branch.then() : branch.otherwise(), frame, inner);
    } else if (!range(branch, frame, value.target())) {
      // In Go a break in the else ends this loop, and a continue belongs to the outer one.
      jump = walk(branch.otherwise(), frame, dot).filter(Jump.CONTINUE::equals);
    }
    frame.variables().leave(scopeMark);
    return jump;
  }

  /** Runs a range loop. Returns false if there was nothing to iterate over. */
  private boolean range(Branch loop, Frame frame, Value source) {
    if (source instanceof Labels labels) {
      for (Map.Entry<String, String> label : labels.labels().entrySet()) {
        work.charge((long) label.getKey().length() + label.getValue().length());
        if (!iterate(loop, frame, Text.of(label.getKey()), Text.of(label.getValue()))) {
          break;
        }
      }
      return labels.isTrue();
    }
    if (source instanceof GoInt count) {
      if (loop.pipeline().targets().names().size() > 1) {
        throw frame.fault(
            "can't use " + count.number() + " to iterate over more than one variable");
      }
      long n = 0;
      while (n < count.number() && iterate(loop, frame, count, new GoInt(n, count.isByte()))) {
        n++;
      }
      return count.number() > 0;
    }
    if (source instanceof Nil) {
      return false;
    }
    throw frame.fault("range can't iterate over " + Printer.print(List.of(source), work));
  }

  /** Runs one iteration. Returns false after a {@code break}. */
  private boolean iterate(Branch loop, Frame frame, Value key, Value element) {
    work.step(0);
    List<String> names = loop.pipeline().targets().names();
    for (int i = 0; i < names.size(); i++) {
      frame.assign(names.get(i), i == names.size() - 1 ? element : key);
    }
    int scopeMark = frame.variables().enter();
    Optional<Jump> jump = walk(loop.then(), frame, element);
    frame.variables().leave(scopeMark);
    return !jump.equals(Optional.of(Jump.BREAK));
  }
}
