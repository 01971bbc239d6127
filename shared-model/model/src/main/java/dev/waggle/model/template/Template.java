package dev.waggle.model.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** Go's text/template, as Swarm uses it. Expansion may throw a {@link TemplateException}. */
public final class Template {
  /** The template name in Docker's error messages. */
  static final String NAME = "expansion";

  private static final int MAX_NAME_STEPS = 5_000;

  private Template() {}

  public static boolean hasAction(String text) {
    return text.contains("{{");
  }

  /** Expands a host name with a lower limit of work, because the leader does so for each task. */
  public static String expandName(String text, TemplateScope scope) {
    return expand(text, scope, new WorkBudget(MAX_NAME_STEPS));
  }

  /** Expands a secret or config, which may have any encoding. */
  public static byte[] expand(byte[] payload, TemplateScope scope) {
    return expandBytes(new String(payload, ISO_8859_1), scope, new WorkBudget(WorkBudget.MAX_STEPS))
        .getBytes(ISO_8859_1);
  }

  static String expand(String text, TemplateScope scope, WorkBudget work) {
    return hasAction(text) ? Utf8.text(expandBytes(Utf8.bytes(text), scope, work)) : text;
  }

  static String expandBytes(String input, TemplateScope scope, WorkBudget work) {
    return new Evaluation(Parser.read(input, scope, work), work)
        .run(new Frame(input, NAME, scope, work, scope.root()));
  }
}
