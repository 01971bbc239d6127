package dev.waggle.model.task;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Redacts the errors of templated secrets and configs. A template's own error quotes its text, and
 * what its functions returned, which may be another secret. So only the position and a fixed reason
 * are kept. The stored errors of early versions may be whole.
 */
public final class PayloadErrors {
  private static final Pattern FAILED =
      Pattern.compile(
          "failed to expand templated (?:secret|config) \\w+: template: expansion:(?:\\d+:){0,2} ?");

  /** The fixed sentence that replaces each error containing {@code words}. */
  private record Reason(String words, String sentence) {}

  private static final List<Reason> REASONS =
      List.of(
          new Reason(
              " is not supported in ", "it uses a keyword or function that is not supported"),
          new Reason(" target ", "it names a secret or config that the service does not have"),
          new Reason("not valid UTF-8", "it names a secret or config that is not valid UTF-8"),
          new Reason("can't evaluate field", "it names a field that does not exist"),
          new Reason("map has no entry", "it names a label that the service does not have"),
          new Reason("undefined variable", "it uses a variable that is not defined"),
          new Reason(">: template \"", "it calls a template that is not defined"),
          new Reason("nested too deeply", "it is nested too deeply"),
          new Reason(" not defined", "it calls a function that is not defined"),
          new Reason("unclosed action", "it has an action that is not closed"),
          new Reason("too much work", "it takes too much work: use fewer loops"),
          new Reason("the result is longer", "its result is too long"),
          new Reason("executing ", "it has an action that fails"),
          new Reason("", "it is not a valid template"));

  private PayloadErrors() {}

  /** The error without the bytes of any secret or config. A second call changes nothing. */
  public static String withoutContent(String err) {
    Matcher prefix = FAILED.matcher(err);
    if (!prefix.find()) {
      return err;
    }
    String detail = err.substring(prefix.end());
    if (REASONS.stream().anyMatch(reason -> reason.sentence().equals(detail))) {
      return err;
    }
    Reason reason =
        REASONS.stream().filter(one -> detail.contains(one.words())).findFirst().orElseThrow();
    return err.substring(0, prefix.end()) + reason.sentence();
  }
}
