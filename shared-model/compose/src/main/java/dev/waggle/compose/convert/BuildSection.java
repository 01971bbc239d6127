package dev.waggle.compose.convert;

import dev.waggle.model.values.Environments;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Converts a service's {@code build} section to the options of {@code docker build}. */
record BuildSection(Conversion stack, Value service, Value build) {
  private static final List<String> PLAIN_KEYS =
      List.of(
          "target",
          "network",
          "isolation",
          "shm_size",
          "pull",
          "no_cache",
          "no_cache_filter",
          "cache_from",
          "cache_to");

  Build convert(Map<String, String> contexts, Map<String, String> builders) {
    if (build.get("dockerfile").isPresent() && build.get("dockerfile_inline").isPresent()) {
      stack.error(build, "has both dockerfile and dockerfile_inline: remove one");
    }
    Map<String, Build.Setting> args = new TreeMap<>();
    build
        .get("args")
        .entries()
        .forEach((name, value) ->
            args.put(
                name,
                value.isPresent()
                    ? new Build.Setting(Optional.empty(), Optional.of(value.text()))
                    : variable(service, name)));
    Map<String, Build.Setting> secrets = new TreeMap<>();
    Map<String, String> secretFiles = new TreeMap<>();
    for (Value use : build.get("secrets").items()) {
      Value secret = stack.definition("secrets", use.text("source"), use);
      String id = use.get("target").or(use.get("source")).text();
      if (secret.get("file").isPresent()) {
        secretFiles.put(
            id, Environments.file(secret.text("file"), stack.project.reader().environment()));
      } else if (secret.get("environment").isPresent()) {
        secrets.put(id, variable(secret, secret.text("environment")));
      } else if (secret.isPresent()) {
        stack.error(use, "a build cannot read the swarm's secrets: give it file or environment");
      }
    }
    return new Build(
        build.text("context"),
        build.text("dockerfile").replaceFirst("^(\\./)?Dockerfile$", ""),
        build.text("dockerfile_inline"),
        options(),
        args,
        secrets,
        secretFiles,
        build.get("ssh").pairs(),
        contexts,
        builders);
  }

  private Build.Setting variable(Value owner, String name) {
    return new Build.Setting(
        Optional.of(name), stack.project.reader().fileVariable(owner.node(), name));
  }

  private List<String> options() {
    List<String> options = new ArrayList<>();
    for (String key : PLAIN_KEYS) {
      Value value = build.get(key);
      (value.scalar() == null ? value.texts() : List.of(value.text()))
          .forEach(text -> options.add("--" + key.replace('_', '-') + "=" + text));
    }
    build
        .get("labels")
        .pairs()
        .forEach((name, text) -> options.add("--label=" + name + "=" + text));
    build.get("entitlements").texts().forEach(name -> options.add("--allow=" + name));
    if (build.get("privileged").is(true)) {
      options.add("--allow=security.insecure");
    }
    new Containers(stack)
        .hosts(build.get("extra_hosts"))
        .forEach(line -> options.add("--add-host=" + line.replaceFirst("^(\\S*) (.*)", "$2:$1")));
    build
        .get("ulimits")
        .entries()
        .forEach((name, limit) ->
            options.add(
                "--ulimit=%s=%s:%s"
                    .formatted(
                        name,
                        limit.get("soft").or(limit).text(),
                        limit.get("hard").or(limit).text())));
    platforms().forEach(platform -> options.add("--platform=" + platform));
    return List.copyOf(options);
  }

  private List<String> platforms() {
    String chosen = service.get("platform").node().text();
    List<String> platforms = chosen.isEmpty() ? build.get("platforms").texts() : List.of(chosen);
    if (platforms.size() > 1) {
      stack.error(
          build.get("platforms"),
          "a stored image has one platform: choose it with the service's platform, or push the image to a registry");
    }
    return platforms;
  }
}
