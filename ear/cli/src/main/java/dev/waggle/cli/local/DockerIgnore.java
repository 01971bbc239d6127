package dev.waggle.cli.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What a build context's {@code .dockerignore} keeps out of the image. The last match wins. */
public record DockerIgnore(Path context, List<Rule> rules) {
  public static final DockerIgnore NONE = new DockerIgnore(Path.of("/"), List.of());

  private static final Pattern TOKEN = Pattern.compile("\\*\\*/?|\\[[^]]+]|\\\\?.");

  public record Rule(String glob, Pattern pattern, boolean isException) {}

  public static DockerIgnore read(Path context) {
    return read(context, context.resolve(".dockerignore"));
  }

  public static DockerIgnore read(Path context, Path file) {
    try {
      return new DockerIgnore(
          context,
          new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
              .replaceFirst("^\\uFEFF", "")
              .lines()
              .filter(line -> !line.isBlank() && !line.startsWith("#"))
              .map(line -> rule(line.strip()))
              .toList());
    } catch (IOException | IllegalArgumentException _) {
      return new DockerIgnore(context, List.of());
    }
  }

  /** Whether the pattern matches the name, or a directory above it. */
  public static boolean matches(String glob, String name) {
    try {
      return rule("/" + glob).pattern().matcher(name).matches();
    } catch (IllegalArgumentException _) {
      return false; // the build refuses it
    }
  }

  /** The line that matches just this file. */
  public static String line(Path name) {
    return name.toString().replaceAll("[*?\\[\\\\]", "\\\\$0").replaceFirst("^[!# ]", "/$0");
  }

  /** Whether an exception has the file's very name, as no {@code !src} or {@code !*} does. */
  public boolean includesByName(Path file) {
    String line = line(context.relativize(file)).replaceFirst("^/", "");
    return rules.stream().anyMatch(rule -> rule.isException() && rule.glob().equals(line));
  }

  private static Rule rule(String line) {
    String clean =
        Path.of(line.replaceFirst("^!\\s*", "")).normalize().toString().replaceFirst("^/", "");
    // To Docker, ** stands for whole directories, unless it ends a pattern or precedes a plain end.
    String glob =
        clean.matches("\\*\\*[^*?\\[\\]\\\\]*") ? clean : clean.replaceAll("\\*\\*(?=[^/])", "**/");
    String regex =
        TOKEN.matcher(glob).replaceAll(token -> Matcher.quoteReplacement(regex(token.group())));
    return new Rule(clean, Pattern.compile(regex + "(/.*)?"), line.startsWith("!"));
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
