package dev.waggle.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a build context's {@code .dockerignore} keeps out of the image. The last match wins. */
public record DockerIgnore(Path context, List<Rule> rules) {
  public static final DockerIgnore NONE = new DockerIgnore(Path.of("/"), List.of());

  private static final Pattern TOKEN = Pattern.compile("\\*\\*/?|\\[[^]]+]|\\\\?.");

  public record Rule(Pattern pattern, boolean isException) {}

  public static DockerIgnore read(Path context) {
    try {
      return new DockerIgnore(
          context,
          Files.readAllLines(context.resolve(".dockerignore")).stream()
              .filter(line -> !line.isBlank() && !line.startsWith("#"))
              .map(line -> rule(line.strip()))
              .toList());
    } catch (IOException | IllegalArgumentException _) {
      return NONE;
    }
  }

  private static Rule rule(String line) {
    String clean =
        Path.of(line.replaceFirst("^!\\s*", "")).normalize().toString().replaceFirst("^/", "");
    // To Docker, ** stands for whole directories, unless it ends a pattern or precedes a plain end.
    String glob =
        clean.matches("\\*\\*[^*?\\[\\]\\\\]*") ? clean : clean.replaceAll("\\*\\*(?=[^/])", "**/");
    String regex =
        TOKEN.matcher(glob).replaceAll(token -> Matcher.quoteReplacement(regex(token.group())));
    return new Rule(Pattern.compile(regex + "(/.*)?"), line.startsWith("!"));
  }

  private static String regex(String token) {
    return switch (token) {
      case "**/" -> "(.*/)?";
      case "**" -> ".*";
      case "*" -> "[^/]*";
      case "?" -> "[^/]";
      default -> token.startsWith("[") ? token : Pattern.quote(token.replaceFirst("^\\\\", ""));
    };
  }

  /** A directory is not excluded if an exception may match something in it. */
  public boolean excludes(Path file, boolean isDirectory) {
    String name = context.relativize(file).toString();
    boolean excluded = false;
    for (Rule rule : rules) {
      Matcher below = rule.pattern().matcher(name + "/");
      if (rule.pattern().matcher(name).matches()
          || (isDirectory && rule.isException() && (below.matches() || below.hitEnd()))) {
        excluded = !rule.isException();
      }
    }
    return excluded && file.startsWith(context);
  }
}
