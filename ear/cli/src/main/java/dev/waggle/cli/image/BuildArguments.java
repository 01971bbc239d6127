package dev.waggle.cli.image;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Failure;
import dev.waggle.compose.convert.Build;
import dev.waggle.model.validation.ImageReference;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The arguments and variables of one {@code docker build}, with paths of this machine. */
final class BuildArguments {
  /** Variables that would change what the docker command itself does. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "(?i)(DOCKER|BUILDX|BUILDKIT|WAGGLE|LD|DYLD|SSL|OTEL|XDG|GIT|SSH)_(?!PAT$|.*(KEY|TOKEN|(?<!ASK)PASS|SECRET|CREDENTIAL)).*|(HTTPS?|ALL|NO)_PROXY|.*(PATH|HOME|DIR|SHELL)|(BASH_)?ENV|GO(DEBUG|GC|MAXPROCS|MEMLIMIT)|.*\\W.*");

  private static final Pattern BASE =
      Pattern.compile(
          "(?im)^\\h*(?:FROM\\h+(?:--\\S+\\h+)*|(?:COPY|RUN)\\h.*?[-,=]from=)([^\\s,]+)(?:\\h+AS\\h+(\\S+))?");

  /** The images that the Dockerfile names, unless a stage or a context has that name. */
  final List<String> bases = new ArrayList<>();

  final Map<String, String> environment = new HashMap<>();
  final String context;

  /** Empty if it is inline, or in a remote context. */
  Optional<Path> dockerfile = Optional.empty();

  private final List<String> words;
  final Map<String, String> contexts = new TreeMap<>();
  private final Map<String, String> args = new HashMap<>();
  private final String instructions;
  private final String service;
  private final Caller caller;
  private final BuildFiles files;

  /** Fails if a file or a variable is missing. */
  BuildArguments(String service, Build build, Caller caller, BuildFiles files) {
    this.service = service;
    this.caller = caller;
    this.files = files;
    words = new ArrayList<>(build.options());
    context = context(build.context());
    String text = build.inline();
    String file = text.isEmpty() ? build.dockerfile() : "-";
    if (text.isEmpty() && isLocal(context)) {
      String usual =
          Files.notExists(Path.of(context, "Dockerfile"))
                  && Files.exists(Path.of(context, "dockerfile"))
              ? "dockerfile"
              : "Dockerfile";
      String path =
          existing(
              "Dockerfile", Path.of(context).resolve(file.isEmpty() ? usual : file).toString());
      file = file.isEmpty() ? "" : path;
      dockerfile = Optional.of(Path.of(path));
      try {
        text = new String(Files.readAllBytes(Path.of(path)), StandardCharsets.UTF_8);
      } catch (IOException e) {
        throw Failure.of("cannot read " + path, e);
      }
    }
    if (!file.isEmpty()) {
      words.add("--file=" + file);
    }
    instructions = text.replaceFirst("^\\uFEFF", "");
    findBases(text, new HashSet<>(build.contexts().keySet()));
    build
        .args()
        .forEach((name, setting) ->
            setting.in(caller.environment()).ifPresent(value -> addArg(name, value)));
    build.secrets().forEach(this::addSecret);
    build
        .secretFiles()
        .forEach((id, source) ->
            words.add(
                "--secret=" + csv("id=" + id) + "," + csv("src=" + existing("secret", source))));
    build
        .ssh()
        .forEach((id, key) ->
            words.add("--ssh=" + id + (key.isEmpty() ? "" : "=" + existing("ssh key", key))));
    build.contexts().forEach((name, other) -> contexts.put(name, context(other)));
    words.add(context);
  }

  List<Dockerfile.Copy> copies() {
    String option = "--target=";
    return new Dockerfile(instructions, args)
        .copies(
            words.stream()
                .filter(word -> word.startsWith(option) && !word.equals(option))
                .map(word -> word.substring(option.length()))
                .findAny());
  }

  private void findBases(String dockerfile, Set<String> defined) {
    for (MatchResult line : BASE.matcher(dockerfile).results().toList()) {
      String name = line.group(1).replaceFirst(":latest$", "");
      if (defined.stream().map(ImageReference::key).noneMatch(ImageReference.key(name)::equals)) {
        bases.add(name);
      }
      Optional.ofNullable(line.group(2)).ifPresent(defined::add);
    }
  }

  /** Returns the arguments, given the tags of the services that were built before. */
  List<String> words(Map<String, String> tags) {
    List<String> all = new ArrayList<>();
    contexts.forEach((name, context) ->
        all.add(
            "--build-context="
                + name
                + "="
                + (context.startsWith(Build.SERVICE)
                    ? "docker-image://" + tags.get(context.substring(Build.SERVICE.length()))
                    : context)));
    all.addAll(words);
    return all;
  }

  /** Passes the value as a variable if it can, because all users can read a command line. */
  private void addArg(String name, String value) {
    args.put(name, value);
    boolean isInherited = value.equals(caller.environment().get(name));
    if (!isInherited && !RESERVED.matcher(name).matches()) {
      environment.put(name, value);
    }
    words.add(
        "--build-arg=" + name + (isInherited || environment.containsKey(name) ? "" : "=" + value));
  }

  private void addSecret(String id, Build.Setting secret) {
    String variable = "WAGGLE_SECRET_" + environment.size();
    environment.put(
        variable,
        secret
            .in(caller.environment())
            .orElseThrow(() ->
                new Failure(
                    "cannot build %s: the variable of its secret %s is not set. Set it, and name it without $"
                        .formatted(service, id))));
    words.add("--secret=" + csv("id=" + id) + ",env=" + variable);
  }

  private String context(String written) {
    return isLocal(written) ? existing("context", written) : written;
  }

  static boolean isLocal(String context) {
    return context.matches("(?s)[-./~].*");
  }

  private String existing(String what, String written) {
    Path path =
        files.resolve(
            written.startsWith("~")
                ? caller.setting("HOME").orElse("~") + written.substring(1)
                : written);
    if (!Files.exists(path)) {
      throw new Failure(
          "cannot build %s: its %s %s is missing. Add it, or correct the path"
              .formatted(service, what, path));
    }
    return path.toString();
  }

  private static String csv(String field) {
    return '"' + field.replace("\"", "\"\"") + '"';
  }
}
