package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Section;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.DirectoryUse.Code;
import dev.waggle.model.stack.DirectoryUse.Role;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.ProjectPaths;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells settings from data and code, by how the whole project mounts a directory. */
final class DirectoryUses {
  /** Each bind is compared with all others. */
  private static final int MAX_BINDS = 500;

  /** Images only read their init scripts, so few people write {@code :ro} there. */
  private static final Pattern INIT_SCRIPTS =
      Pattern.compile("/(docker|container)-entrypoint[\\w-]*\\.d(/.*)?");

  private static final Pattern ETC = Pattern.compile("(/usr/local)?/etc/.*");
  private static final Pattern SETTINGS =
      lastName(
          "cfg|conf|config|configuration|setting|etc|d|provisioning|dashboard|template|script|init|initdb|migration|sql|src|html|dag");
  private static final Pattern CODE = lastName("app|src|code|html");
  private static final Pattern DATA =
      lastName(
          "[a-z]{0,20}data|db|database|upload|notebook|output|media|log|backup|dump|storage|cache|state|letsencrypt|acme|pihole|gitlab|wireguard");

  /** A bind mount, with its absolute source. */
  private record Use(String source, String target, Value mount, Value service, Code code) {
    boolean writes() {
      Value readOnly = mount.get("read_only");
      return readOnly.isPresent() ? readOnly.is(false) : !INIT_SCRIPTS.matcher(target).matches();
    }
  }

  private final Payloads payloads;
  private final String project;
  private final Map<String, String> contextsByImage = new HashMap<>();
  private final Map<String, DirectoryUse> byPath = new HashMap<>();
  private final List<Use> uses = new ArrayList<>();

  DirectoryUses(Conversion stack, Payloads payloads) {
    this.payloads = payloads;
    project = ProjectPaths.resolve("/", stack.project.directory().orElse(""));
    if (stack.isDocker()) {
      return;
    }
    List<Value> services = new ArrayList<>(stack.root.get("services").entries().values());
    // A service of an inactive profile, such as certbot, writes when it is run.
    ValueReader quiet = stack.quietReader();
    stack.project.inactive().forEach(service -> services.add(quiet.read(service, Section.SERVICE)));
    services.forEach(service ->
        contextOf(service)
            .ifPresent(context -> contextsByImage.put(service.text("image"), context)));
    contextsByImage.remove("");
    Map<String, Value> volumes = stack.root.get("volumes").entries();
    for (Value service : services) {
      for (Value mount : service.get("volumes").items()) {
        String source = mount.text("source");
        add(
            service,
            mount,
            mount.text("type").equals("bind")
                ? source
                : volumes.getOrDefault(source, mount).text("driver_opts.device"));
      }
    }
  }

  private void add(Value service, Value mount, String written) {
    String source = ProjectPaths.resolve(project, written);
    boolean isOfHost = ProjectPaths.isAbsolute(written) && !ProjectPaths.contains(project, source);
    if (written.isEmpty() || isOfHost || uses.size() > MAX_BINDS) {
      return;
    }
    String target = ProjectPaths.resolve("/", mount.text("target"));
    String context = builtFrom(service).orElse(null);
    Code code = Code.NONE;
    if (context != null && mayBeCode(source, target, mount)) {
      if (ProjectPaths.contains(source, context)) {
        code = Code.CONTEXT;
      } else if (ProjectPaths.contains(context, source)) {
        code = Code.IN_CONTEXT;
      }
    }
    uses.add(new Use(source, target, mount, service, code));
  }

  Optional<DirectoryUse> of(String path, Value mount) {
    return uses.stream()
        .filter(use -> uses.size() <= MAX_BINDS && use.mount().equals(mount))
        .findFirst()
        .map(use -> {
          DirectoryUse judged = byPath.computeIfAbsent(path, _ -> judge(path, use.source()));
          return judged
              .withIsRelease(isRelease(use, judged.role()))
              .withCode(isOutput(use) ? Code.NONE : use.code())
              .withContext(builtFrom(use.service()).orElse(""));
        });
  }

  /** An image that is not built may run the project's code too, as with {@code .:/app}. */
  private boolean isRelease(Use use, Role role) {
    return !(use.writes() && Binds.isData(use.mount()))
        && (role != Role.DATA
            || use.code() == Code.CONTEXT
            || readsSettings(use)
            || uses.stream()
                .filter(other -> other.source().equals(use.source()))
                .allMatch(other ->
                    mayBeCode(other.source(), other.target(), other.mount())
                        && isNamed(CODE, project, other.target())));
  }

  private boolean mayBeCode(String source, String target, Value mount) {
    return !isNamed(DATA, source, target)
        && !target.startsWith("/var/lib/")
        && !isEtcOrInit(target)
        && !saysRw(mount);
  }

  private Optional<String> builtFrom(Value service) {
    return contextOf(service)
        .or(() -> Optional.ofNullable(contextsByImage.get(service.text("image"))));
  }

  /** A backup job reads such names too, but outside {@code /etc}, and it writes no part of them. */
  private boolean readsSettings(Use use) {
    List<Use> writers =
        uses.stream()
            .filter(other -> other.writes() && ProjectPaths.contains(use.source(), other.source()))
            .toList();
    return isSettings(use)
        && writers.stream().noneMatch(other -> other.source().equals(use.source()))
        && (isEtcOrInit(use.target())
            || writers.stream()
                .anyMatch(other -> other.service().node().equals(use.service().node())));
  }

  /** A part of the context that another image mounts too, such as collected scripts, is shared. */
  private boolean isOutput(Use use) {
    return use.code() == Code.IN_CONTEXT
        && use.writes()
        && uses.stream()
            .anyMatch(other -> other.source().equals(use.source()) && other.code() == Code.NONE)
        && !isNamed(CODE, use.source(), use.target());
  }

  private DirectoryUse judge(String path, String source) {
    List<Use> own = uses.stream().filter(use -> use.source().equals(source)).toList();
    Role role =
        own.stream().allMatch(use -> use.code() == Code.CONTEXT) ? Role.DATA : Role.READ_ONLY;
    List<Note> writers = new ArrayList<>();
    List<String> covered = new ArrayList<>();
    boolean saysRw = false;
    for (Use other : uses) {
      boolean isAbove = ProjectPaths.contains(other.source(), source);
      if (!other.writes() || !(isAbove || ProjectPaths.contains(source, other.source()))) {
        continue;
      }
      String below = ProjectPaths.relative(source, other.source());
      if (!isAbove && own.stream().allMatch(use -> isCovered(use, below))) {
        covered.add(below);
        continue;
      }
      Role beside = roleBeside(other, own);
      // A file that became a config is read-only. It counts as covered all the same, because the
      // client cannot tell whether the manager keeps it as a bind.
      if (beside != Role.READ_ONLY
          && !payloads.isMountedFile(ProjectPaths.resolve("", other.mount().text("source")))) {
        role = Collections.max(List.of(role, beside));
        saysRw |= saysRw(other.mount());
        writers.add(other.mount().node().note(Note.Level.INFO, ""));
      }
    }
    return new DirectoryUse(
        role, writers, saysRw, Code.NONE, covered, payloads.configName(path + ".dir"), false, "");
  }

  private boolean isCovered(Use use, String below) {
    String target = use.target() + "/" + below;
    return uses.stream()
        .anyMatch(other ->
            other.target().equals(target) && other.service().node().equals(use.service().node()));
  }

  /** The role of a directory that the writer reaches. */
  private Role roleBeside(Use writer, List<Use> own) {
    if (saysRw(writer.mount())) {
      return Role.DATA;
    }
    boolean isOwn = writer.source().equals(own.getFirst().source());
    if (!isOwn && (writer.code() == Code.CONTEXT || writer.source().equals(project))) {
      // A writable mount of the directory itself decides, not the code around it.
      if (own.stream().allMatch(use -> isSettings(use) && isEtcOrInit(use.target()))
          || own.stream().anyMatch(Use::writes)) {
        return Role.READ_ONLY;
      }
      return own.stream().anyMatch(use -> isNamed(DATA, use.source(), use.target()))
          ? Role.DATA
          : Role.IN_CODE;
    }
    // Who writes ro on only some mounts means the others to write.
    boolean isMeant = isOwn && own.stream().anyMatch(use -> use.mount().get("read_only").is(true));
    return isSettings(writer) && !isMeant ? Role.SETTINGS : Role.DATA;
  }

  static boolean saysRw(Value mount) {
    return mount.get("read_only").is(false);
  }

  private static boolean isEtcOrInit(String target) {
    return ETC.matcher(target).matches() || INIT_SCRIPTS.matcher(target).matches();
  }

  private boolean isSettings(Use use) {
    return INIT_SCRIPTS.matcher(use.target()).matches()
        || (!use.source().equals(project)
            && !isNamed(DATA, use.source(), use.target())
            && (ETC.matcher(use.target()).matches()
                || isNamed(SETTINGS, use.source(), use.target())));
  }

  /** The project's own name does not count: it differs between checkouts. */
  private boolean isNamed(Pattern names, String source, String target) {
    return Stream.of(ProjectPaths.relative(project, source), target)
        .anyMatch(path -> names.matcher(path.substring(path.lastIndexOf('/') + 1)).find());
  }

  /** Finds one of the words, or its plural, at the end of a name such as {@code nginx-conf}. */
  private static Pattern lastName(String words) {
    return Pattern.compile("(?i)(^|[-_.])(" + words + ")s?$");
  }

  private Optional<String> contextOf(Value service) {
    return service
        .node()
        .get("build")
        .filter(build -> !build.isNull())
        .map(build -> ProjectPaths.resolve(project, build.get("context").orElse(build).text()));
  }
}
