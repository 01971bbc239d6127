package dev.waggle.compose.project;

import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.Dialect;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Interpolates the variables of one string, and collects errors for the caller to report. */
final class Template {
  private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*+");
  private static final Pattern COMPOSE =
      Pattern.compile("\\$(?:(\\$)|(" + NAME + ")|\\{(?:(" + NAME + ")(}|:?[-+?]))?)");
  private static final String DOCKER_BODY = "(" + NAME + "(?::?[-?][^}]*+)?)";
  private static final Pattern DOCKER = Pattern.compile("\\$(?:(\\$)|(\\{)?" + DOCKER_BODY + ")?");

  /** Variables without value or default. An empty name replaces one that must not be shown. */
  final Set<String> unset = new LinkedHashSet<>();

  /** Required variables that have no value, each with the error message from the file. */
  final Map<String, String> required = new LinkedHashMap<>();

  private final StringBuilder out = new StringBuilder();
  private final Node at;
  private final Function<String, Optional<String>> variables;
  private final Budget budget;
  private boolean malformed;

  Template(Node at, Dialect dialect, Function<String, Optional<String>> variables, Budget budget) {
    this.at = at;
    this.variables =
        name -> {
          budget.spend(at, 1, 0);
          return variables.apply(name);
        };
    this.budget = budget;
    if (dialect == Dialect.DOCKER) {
      expandDocker(at.text());
    } else {
      expandCompose(at.text(), 0);
    }
  }

  String text() {
    return out.toString();
  }

  boolean isMalformed() {
    return malformed;
  }

  private void expandCompose(String text, int depth) {
    Budget.checkDepth(at, depth);
    Matcher match = COMPOSE.matcher(text);
    int from = 0;
    while (!malformed && match.find(from)) {
      out.append(text, from, match.start());
      from = match.end();
      if (match.group(1) != null) {
        out.append('$');
      } else if (match.group(2) != null || "}".equals(match.group(4))) {
        substitute(match.group(match.group(2) != null ? 2 : 3), text, match.start());
      } else {
        int end = match.group(3) == null ? -1 : closingBrace(text, from);
        malformed = end < 0;
        if (!malformed) {
          applyOperator(match.group(3), match.group(4), text.substring(from, end))
              .ifPresent(word -> expandCompose(word, depth + 1));
          from = end + 1;
        }
      }
    }
    out.append(text, from, text.length());
  }

  /** Finds the matching brace, else the last. Like Compose, skips a character after each opener. */
  private int closingBrace(String text, int from) {
    int open = 1;
    int last = -1;
    int i = from;
    for (; open > 0 && i < text.length() && text.charAt(i) != '\n'; i++) {
      if (text.charAt(i) == '}') {
        open--;
        last = i;
      } else if (text.charAt(i) == '{') {
        open++;
        i++;
      }
    }
    budget.spend(at, 0, i - from);
    return last;
  }

  /** Docker does not nest, tries operators in a fixed order, and keeps only the last error. */
  private void expandDocker(String text) {
    Matcher match = DOCKER.matcher(text);
    int from = 0;
    while (match.find(from)) {
      budget.spend(at, 0, match.end() - match.start());
      out.append(text, from, match.start());
      from = match.end();
      String body = match.group(3);
      boolean braced = match.group(2) != null;
      if (match.group(1) != null) {
        out.append('$');
      } else if (body == null || (braced && !text.startsWith("}", from))) {
        malformed = true;
        from = match.start() + 1;
      } else {
        malformed = false;
        required.clear();
        from += braced ? 1 : 0;
        String operator =
            Stream.of(":-", "-", ":?", "?").filter(body::contains).findFirst().orElse("");
        int cut = body.indexOf(operator);
        if (operator.isEmpty()) {
          substitute(body, text, match.start());
        } else {
          applyOperator(body.substring(0, cut), operator, body.substring(cut + operator.length()))
              .ifPresent(out::append);
          // Without braces this may be part of a password, so fall back to Compose's syntax.
          malformed = !braced && !required.isEmpty();
        }
      }
    }
    out.append(text, from, text.length());
  }

  /** Appends the variable's value, or returns the default or alternative if that applies. */
  private Optional<String> applyOperator(String name, String operator, String word) {
    Optional<String> value =
        variables.apply(name).filter(text -> !text.isEmpty() || !operator.startsWith(":"));
    if (operator.endsWith("+")) {
      return value.map(_ -> word);
    }
    value.ifPresent(this::append);
    if (value.isEmpty() && operator.endsWith("?")) {
      required.put(name, word);
    }
    return value.isEmpty() && operator.endsWith("-") ? Optional.of(word) : Optional.empty();
  }

  /** Hides the name of an unset variable if it may be part of a password: {@code pa$sword}. */
  private void substitute(String name, String text, int dollar) {
    boolean startsWord = dollar == 0 || " \n\"'=:/".indexOf(text.charAt(dollar - 1)) >= 0;
    boolean safeToShow =
        text.charAt(dollar + 1) == '{'
            || (startsWord && name.chars().noneMatch(Character::isLowerCase));
    variables.apply(name).ifPresentOrElse(this::append, () -> unset.add(safeToShow ? name : ""));
  }

  private void append(String value) {
    budget.spend(at, 0, value.length());
    out.append(value);
    Budget.checkLength(at, "the value with its variables", out.length());
  }
}
