package dev.waggle.model.template;

import dev.waggle.model.template.TemplatePart.Command;
import dev.waggle.model.template.TemplatePart.Constant;
import dev.waggle.model.template.TemplatePart.Dot;
import dev.waggle.model.template.TemplatePart.Fields;
import dev.waggle.model.template.TemplatePart.FunctionName;
import dev.waggle.model.template.TemplatePart.Operand;
import dev.waggle.model.template.TemplatePart.Pipeline;
import dev.waggle.model.template.TemplatePart.Targets;
import dev.waggle.model.template.TemplatePart.Variable;
import dev.waggle.model.template.Token.Kind;
import dev.waggle.model.template.Value.GoBool;
import dev.waggle.model.template.Value.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Parses pipelines, with Go's error messages. {@code functions} names the scope's functions. */
record PipelineParser(Tokens tokens, Variables variables, Set<String> functions, WorkBudget work) {
  private static final Set<Kind> OPERANDS =
      Set.of(
          Kind.FIELD,
          Kind.DOT,
          Kind.NAME,
          Kind.BOOL,
          Kind.NIL,
          Kind.CHARACTER,
          Kind.NUMBER,
          Kind.STRING,
          Kind.VARIABLE,
          Kind.LEFT_PAREN);
  private static final Set<String> AFTER_TARGET = Set.of(":=", "=", ",");

  Pipeline read(String context, Kind end) {
    int at = tokens.peekWord().at();
    Targets targets = targets(context);
    List<Command> commands = new ArrayList<>();
    while (OPERANDS.contains(tokens.peekWord().kind())) {
      commands.add(command());
    }
    tokens.expect(end, context);
    if (commands.isEmpty()) {
      throw tokens.fault("missing value for " + context);
    }
    for (int stage = 1; stage < commands.size(); stage++) {
      if (isLiteral(commands.get(stage).operands().getFirst())) {
        throw tokens.fault("non executable command in pipeline stage " + (stage + 1));
      }
    }
    return new Pipeline(targets, List.copyOf(commands), at);
  }

  private static boolean isLiteral(Operand operand) {
    return operand instanceof Constant || operand instanceof Dot;
  }

  /** Reads {@code $x :=}, {@code $x =} or {@code $key, $value :=}, if present. */
  private Targets targets(String context) {
    List<String> names = new ArrayList<>();
    String sign = ",";
    while (sign.equals(",")
        && tokens.peekWord().kind() == Kind.VARIABLE
        && AFTER_TARGET.contains(tokens.peekSecondWord().text())) {
      String name = tokens.take().text();
      names.add(name);
      variables.declare(name, Value.NIL);
      sign = tokens.take().text();
      if (sign.equals(",") && (names.size() > 1 || !context.equals("range"))) {
        throw tokens.fault("too many declarations in " + context);
      }
      if (sign.equals(",")
          && !Set.of(Kind.VARIABLE, Kind.CLOSE).contains(tokens.peekWord().kind())) {
        throw tokens.fault("range can only initialize variables");
      }
    }
    return new Targets(List.copyOf(names), !sign.equals("="));
  }

  private Command command() {
    int at = tokens.peek().at();
    List<Operand> operands = new ArrayList<>();
    do {
      operands.add(operand());
    } while (tokens.peek().kind() == Kind.SPACE && OPERANDS.contains(tokens.peekWord().kind()));
    if (tokens.peek().kind() != Kind.CLOSE && tokens.peek().kind() != Kind.RIGHT_PAREN) {
      tokens.expect(Kind.PIPE, "operand");
    }
    return new Command(List.copyOf(operands), at);
  }

  private Operand operand() {
    Token first = tokens.take();
    Operand owner = term(first);
    boolean chained = tokens.peek().kind() == Kind.FIELD;
    int at = chained ? tokens.peek().at() : first.at();
    List<String> names = new ArrayList<>();
    if (first.kind() == Kind.FIELD) {
      names.add(first.text().substring(1));
    } else if (chained && isLiteral(owner)) {
      throw tokens.fault("unexpected . after term " + Escapes.quoted(first.text()));
    }
    while (tokens.peek().kind() == Kind.FIELD) {
      names.add(tokens.take().text().substring(1));
    }
    return names.isEmpty() ? owner : new Fields(owner, List.copyOf(names), at);
  }

  private Operand term(Token token) {
    return switch (token.kind()) {
      case VARIABLE -> variable(token);
      case NAME -> function(token);
      case NIL -> constant(token, Value.NIL);
      case BOOL -> constant(token, new GoBool(token.text().equals("true")));
      case STRING -> constant(token, new Text(tokens.literal(token, Literals::string)));
      case CHARACTER -> constant(token, tokens.literal(token, Literals::character));
      case NUMBER ->
          new Constant(tokens.literal(token, Literals::number), token.text(), token.at());
      case LEFT_PAREN -> {
        work.descend(WorkBudget.PIPELINE);
        Pipeline inner = read("parenthesized pipeline", Kind.RIGHT_PAREN);
        work.ascend(WorkBudget.PIPELINE);
        yield inner;
      }
      default -> new Dot(token.at());
    };
  }

  private static Operand constant(Token token, Value value) {
    return new Constant(Optional.of(value), token.text(), token.at());
  }

  private Operand variable(Token name) {
    if (variables.get(name.text()).isEmpty()) {
      throw tokens.fault("undefined variable " + Escapes.quoted(name.text()));
    }
    return new Variable(name.text(), name.at());
  }

  private Operand function(Token name) {
    if (Functions.signature(name.text()).isEmpty() && !functions.contains(name.text())) {
      throw tokens.fault("function " + Escapes.quoted(name.text()) + " not defined");
    }
    return new FunctionName(name.text(), name.at());
  }
}
