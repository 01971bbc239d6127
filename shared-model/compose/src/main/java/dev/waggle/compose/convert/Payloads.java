package dev.waggle.compose.convert;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.compose.project.Project;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.meta.Words;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.validation.SpecValidator;
import dev.waggle.model.validation.Violation;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/** Secrets and configs: those that the files define, and a config for each mounted file. */
final class Payloads {
  static final int MAX_CONFIG_BYTES = SpecValidator.CONFIG_LIMIT - 1;

  /** Leaves room for a dash and 12 hash digits within the 64 characters of a name. */
  private static final int MAX_STEM_LENGTH = 51;

  private final Conversion stack;
  private final Map<String, SecretSpec> secrets = new TreeMap<>();
  private final Map<String, ConfigSpec> configs = new TreeMap<>();
  private final Set<PayloadOrigin> supplies = new LinkedHashSet<>();
  private final Map<String, Long> modes = new HashMap<>();

  Payloads(Conversion stack, Set<String> buildSecrets) {
    this.stack = stack;
    stack.root.get("secrets").entries().entrySet().stream()
        .filter(one -> !buildSecrets.contains(one.getKey()))
        .forEach(one -> define(one.getKey(), one.getValue(), true));
    stack.root.get("configs").entries().forEach((key, one) -> define(key, one, false));
  }

  List<SecretSpec> secrets() {
    return List.copyOf(secrets.values());
  }

  List<ConfigSpec> configs() {
    return List.copyOf(configs.values());
  }

  List<String> mountedConfigs() {
    return modes.keySet().stream().map(this::configName).sorted().toList();
  }

  boolean isMountedFile(String path) {
    return modes.containsKey(path);
  }

  List<PayloadOrigin> supplies() {
    return List.copyOf(supplies);
  }

  /** Returns a service's references of one kind: {@code Secret} or {@code Config}. */
  List<Body> references(String kind, Value service, List<Body> mounted) {
    String section = kind.toLowerCase(Locale.ROOT) + "s";
    List<Body> references = new ArrayList<>(mounted);
    for (Value use : service.get(section).items()) {
      String key = use.text("source");
      references.add(
          Body.of(kind + "Name", stack.name(key, stack.definition(section, key, use)))
              .put("File", file(key, 0444).merge(use.body())));
    }
    references.sort(Comparator.comparing(one -> one.text(kind + "Name")));
    return references;
  }

  /** Returns the config reference that replaces a bind mount, if the file fits into a config. */
  Optional<Body> bindAsConfig(String path, Value mount) {
    String name = configName(path);
    if (!modes.containsKey(path)) {
      Payload bytes =
          stack.project.reader().bindSource(mount.node(), path, MAX_CONFIG_BYTES).orElse(null);
      if (bytes == null || bytes.size() == 0) {
        return Optional.empty();
      }
      stack.countSize(mount.node(), bytes.size());
      add(mount, Body.of("Name", name).put("Data", bytes), false);
      supplies.add(new PayloadOrigin(new Input(Input.Kind.FILE, path), false, name));
      modes.put(path, isExecutable(path, bytes) ? 0555L : 0444L);
    }
    if (mount.get("read_only").is(true)) {
      stack.info(mount, "becomes a config, so that it reaches every node");
    } else {
      stack.warning(mount, "becomes a config, which is read-only: add ro, or rw if tasks write it");
    }
    return Optional.of(
        Body.of("ConfigName", name).put("File", file(mount.text("target"), modes.get(path))));
  }

  /** Guesses whether a file is executable: requests, Windows and browsers have no file modes. */
  private static boolean isExecutable(String path, Payload bytes) {
    String start = new String(bytes.bytes(), 0, Math.min(4, bytes.size()), ISO_8859_1);
    return start.startsWith("#!") || start.equals("\177ELF") || path.endsWith(".sh");
  }

  /** Names a mounted file's config, unique by its path's hash. Changing this restarts tasks. */
  String configName(String path) {
    String file =
        Normalizer.normalize(path.substring(path.lastIndexOf('/') + 1), Normalizer.Form.NFD);
    String stem = stack.scoped(file).replaceAll("\\p{M}", "").replaceAll("[^\\w.-]+", "-");
    UUID hash = UUID.nameUUIDFromBytes((stack.project.name() + "/" + path).getBytes(UTF_8));
    return stem.substring(0, Math.min(stem.length(), MAX_STEM_LENGTH))
        + hash.toString().substring(23);
  }

  private static Body file(String target, long mode) {
    return Body.of("Name", target).put("UID", "0").put("GID", "0").put("Mode", mode);
  }

  private void define(String key, Value definition, boolean secret) {
    if (Conversion.isExternal(definition) || !definition.isPresent()) {
      return;
    }
    String name = stack.name(key, definition);
    Body body = definition.body().put("Name", name);
    List<String> origins = List.of("file", "environment", secret ? "driver" : "content");
    List<Value> setOrigins =
        origins.stream().map(definition::get).filter(Value::isPresent).toList();
    if (setOrigins.size() != 1) {
      stack.error(definition, "needs exactly one of external, " + Words.names(origins));
    } else if (definition.get("driver").isPresent()) {
      add(definition, body.put("Driver.Options", definition.get("driver_opts").json()), secret);
    } else {
      stack.warnNoEffect(definition.get("driver_opts"), "without driver: add one, or remove it");
      bytes(setOrigins.getFirst().node(), secret, name)
          .ifPresent(bytes -> {
            stack.countSize(definition.node(), bytes.size());
            add(definition, body.put("Data", bytes), secret);
          });
    }
  }

  private Optional<Payload> bytes(Node origin, boolean secret, String name) {
    Project.Reader reader = stack.project.reader();
    Optional<String> text = Optional.of(origin.raw());
    if (origin.name().equals("file")) {
      // A revision has a recipe's files, and no checkout lacks them.
      if (!Recipe.isPath(origin.text())) {
        supplies.add(new PayloadOrigin(new Input(Input.Kind.FILE, origin.text()), secret, name));
      }
      return reader.file(
          origin, secret ? SpecValidator.SECRET_LIMIT - 1 : MAX_CONFIG_BYTES, secret);
    } else if (origin.name().equals("environment")) {
      supplies.add(new PayloadOrigin(new Input(Input.Kind.VARIABLE, origin.text()), secret, name));
      text = reader.variable(origin, secret);
    }
    return text.map(content -> Payload.owning(content.getBytes(UTF_8)));
  }

  private void add(Value definition, Body body, boolean secret) {
    stack.countObject(definition);
    body.put("Labels", stack.labels(definition));
    if (secret) {
      add(definition, body.as(SecretSpec.class), secrets, SpecValidator::secret);
    } else {
      add(definition, body.as(ConfigSpec.class), configs, SpecValidator::config);
    }
  }

  private <T extends PayloadSpec> void add(
      Value definition, T spec, Map<String, T> all, Function<T, Optional<Violation>> validator) {
    T other = all.put(spec.nameOrEmpty(), spec);
    if (other != null && !other.equals(spec)) {
      stack.error(definition, "has the name of another one: rename it");
    }
    new Refusals(stack).checkPayload(definition, spec, validator.apply(spec));
  }
}
