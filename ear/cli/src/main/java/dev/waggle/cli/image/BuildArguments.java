package dev.waggle.cli.image;

import dev.waggle.cli.command.Caller;
import dev.waggle.cli.command.Failure;
import dev.waggle.compose.convert.Build;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The arguments and variables of one {@code docker build}, with paths of this machine. */
final class BuildArguments {
  /** Variables that would change what the docker command itself does. */
  private static final Pattern RESERVED =
      Pattern.compile(
          "(?i)(DOCKER|BUILDX|BUILDKIT|WAGGLE|LD|DYLD|SSL|OTEL|XDG|GIT|SSH)_(?!.*(KEY|TOKEN|PASSWORD)$).*|.*(PATH|PROXY|HOME|DIR|SHELL)|(BASH_)?ENV|GO(DEBUG|GC|MAXPROCS|MEMLIMIT)|.*\\W.*");

  final Map<String, String> environment = new HashMap<>();
  private final List<String> words;
  private final Map<String, String> contexts = new TreeMap<>();
  private final String service;
  private final Caller caller;
  private final Path project;

  /** Fails if a file or a variable is missing. */
  BuildArguments(String service, Build build, Caller caller, Path project) {
    this.service = service;
    this.caller = caller;
    this.project = project;
    words = new ArrayList<>(build.options());
    String context = context(build.context());
    if (!build.inline().isEmpty()) {
      words.add("--file=-");
    } else if (!build.dockerfile().isEmpty()) {
      words.add(
          "--file="
              + (isLocal(context)
                  ? existing("Dockerfile", Path.of(context).resolve(build.dockerfile()).toString())
                  : build.dockerfile()));
    } else if (isLocal(context) && Files.notExists(Path.of(context, "dockerfile"))) {
      existing("Dockerfile", context + "/Dockerfile");
    }
    build
        .args()
        .forEach(
            (name, setting) ->
                setting.in(caller.environment()).ifPresent(value -> addArg(name, value)));
    build.secrets().forEach(this::addSecret);
    build
        .secretFiles()
        .forEach(
            (id, file) ->
                words.add(
                    "--secret=" + csv("id=" + id) + "," + csv("src=" + existing("secret", file))));
    build
        .ssh()
        .forEach(
            (id, key) ->
                words.add("--ssh=" + id + (key.isEmpty() ? "" : "=" + existing("ssh key", key))));
    build.contexts().forEach((name, other) -> contexts.put(name, context(other)));
    words.add(context);
  }

  /** Returns the arguments, given the tags of the services that were built before. */
  List<String> words(Map<String, String> tags) {
    List<String> all = new ArrayList<>();
    contexts.forEach(
        (name, context) ->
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
            .orElseThrow(
                () ->
                    new Failure(
                        "cannot build %s: the variable of its secret %s is not set. Set it, and name it without $"
                            .formatted(service, id))));
    words.add("--secret=" + csv("id=" + id) + ",env=" + variable);
  }

  private String context(String written) {
    return isLocal(written) ? existing("context", written) : written;
  }

  private static boolean isLocal(String context) {
    return context.matches("(?s)[-./~].*");
  }

  private String existing(String what, String written) {
    Path path =
        project
            .resolve(
                written.startsWith("~")
                    ? caller.setting("HOME").orElse("~") + written.substring(1)
                    : written)
            .normalize();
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
