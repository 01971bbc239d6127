package dev.waggle.model.template;

import dev.waggle.model.template.TemplatePart.Action;
import dev.waggle.model.template.TemplatePart.Branch;
import dev.waggle.model.template.TemplatePart.Include;
import dev.waggle.model.template.TemplatePart.Jump;
import dev.waggle.model.template.TemplatePart.Pipeline;
import dev.waggle.model.template.TemplatePart.Plain;
import dev.waggle.model.template.Token.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Parses the blocks of one named template, with the error messages of Go's parser. */
final class Parser {
  private final Tokens tokens;
  private final TemplateScope scope;
  private final WorkBudget work;
  private final Map<String, List<TemplatePart>> templates;
  private final Variables variables = new Variables(Value.NIL);
  private final PipelineParser pipelines;
  private int loopDepth;

  /**
   * @param ending the keyword that ended the list; empty at the end of the input
   */
  private record Parts(List<TemplatePart> list, String ending) {}

  private Parser(
      Tokens tokens,
      TemplateScope scope,
      WorkBudget work,
      Map<String, List<TemplatePart>> templates) {
    this.tokens = tokens;
    this.scope = scope;
    this.work = work;
    this.templates = templates;
    this.pipelines = new PipelineParser(tokens, variables, scope.functions().keySet(), work);
  }

  /** Returns the defined templates by name. The input itself is {@link Template#NAME}. */
  static Map<String, List<TemplatePart>> read(String input, TemplateScope scope, WorkBudget work) {
    Parser parser = new Parser(new Tokens(input, work), scope, work, new HashMap<>());
    Parts root = parser.parts(true);
    if (!root.ending().isEmpty()) {
      throw parser.tokens.fault("unexpected {{" + root.ending() + "}}");
    }
    parser.define(Template.NAME, root.list());
    return parser.templates;
  }

  private Parts parts(boolean outermost) {
    List<TemplatePart> parts = new ArrayList<>();
    while (tokens.peek().kind() != Kind.END) {
      if (tokens.peek().kind() == Kind.TEXT) {
        parts.add(new Plain(tokens.take().text()));
        continue;
      }
      tokens.expect(Kind.OPEN, "input");
      if (tokens.accept("end")) {
        tokens.expect(Kind.CLOSE, "end");
        return new Parts(parts, "end");
      } else if (tokens.accept("else")) {
        if (!Set.of("if", "with").contains(tokens.peekWord().text())) {
          tokens.expect(Kind.CLOSE, "else");
        }
        return new Parts(parts, "else");
      } else if (outermost && tokens.accept("define")) {
        String name = name("define clause");
        tokens.expect(Kind.CLOSE, "define clause");
        definition(name, "define clause");
      } else {
        parts.add(action());
      }
    }
    tokens.take();
    if (!outermost) {
      throw tokens.fault("unexpected EOF");
    }
    return new Parts(parts, "");
  }

  private TemplatePart action() {
    return switch (tokens.peekWord().text()) {
      case "if", "with", "range" -> branch(tokens.take().text());
      case "break", "continue" -> jump(tokens.take().text());
      case "template", "block" -> include(tokens.take().text());
      default -> new Action(pipelines.read("command", Kind.CLOSE));
    };
  }

  private TemplatePart jump(String keyword) {
    tokens.expect(Kind.CLOSE, "{{" + keyword + "}}");
    if (loopDepth == 0) {
      throw tokens.fault("{{" + keyword + "}} outside {{range}}");
    }
    return keyword.equals("break") ? Jump.BREAK : Jump.CONTINUE;
  }

  private TemplatePart branch(String keyword) {
    work.descend(WorkBudget.BLOCK);
    int scopeMark = variables.enter();
    int loop = keyword.equals("range") ? 1 : 0;
    Pipeline condition = pipelines.read(keyword, Kind.CLOSE);
    loopDepth += loop;
    Parts then = parts(false);
    loopDepth -= loop;
    List<TemplatePart> otherwise = then.ending().equals("else") ? elseBranch(keyword) : List.of();
    variables.leave(scopeMark);
    work.ascend(WorkBudget.BLOCK);
    return new Branch(keyword, condition, then.list(), otherwise);
  }

  private List<TemplatePart> elseBranch(String keyword) {
    if (tokens.accept(keyword)) {
      return List.of(branch(keyword)); // "else if" shares the outer {{end}}
    }
    Parts rest = parts(false);
    if (rest.ending().equals("else")) {
      throw tokens.fault("expected end; found {{else}}");
    }
    return rest.list();
  }

  private TemplatePart include(String keyword) {
    String context = keyword + " clause";
    int at = tokens.peekWord().at();
    String name = name(context);
    if (keyword.equals("template") && tokens.peekWord().kind() == Kind.CLOSE) {
      tokens.take();
      return new Include(name, Optional.empty(), at);
    }
    Pipeline data = pipelines.read(context, Kind.CLOSE);
    if (keyword.equals("block")) {
      definition(name, context);
    }
    return new Include(name, Optional.of(data), at);
  }

  private String name(String context) {
    return tokens.literal(tokens.expect(Kind.STRING, context), Literals::string);
  }

  private void definition(String name, String context) {
    work.descend(WorkBudget.BLOCK);
    Parts body = new Parser(tokens, scope, work, templates).parts(false);
    work.ascend(WorkBudget.BLOCK);
    if (body.ending().equals("else")) {
      throw tokens.fault("unexpected {{else}} in " + context);
    }
    define(name, body.list());
  }

  /** As in Go, a non-blank definition wins over a blank one. */
  private void define(String name, List<TemplatePart> body) {
    if (isBlank(templates.getOrDefault(name, List.of()))) {
      templates.put(name, body);
    } else if (!isBlank(body)) {
      throw tokens.fault("template: multiple definition of template " + Escapes.quoted(name));
    }
  }

  private boolean isBlank(List<TemplatePart> body) {
    for (TemplatePart part : body) {
      if (!(part instanceof Plain plain)) {
        return false;
      }
      work.step(plain.bytes().length());
      if (!plain.bytes().isBlank()) {
        return false;
      }
    }
    return true;
  }
}
