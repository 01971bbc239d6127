package dev.waggle.model.policy;

import dev.waggle.model.spec.GenericResource;
import dev.waggle.model.spec.Resources;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code docker run} options. No error quotes a value, which may be a password. */
final class RunParser {
  private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");
  private static final Pattern WORD = Pattern.compile("(?:" + QUOTED + "|[^\\s\"']++)++");
  private static final Pattern OPTION =
      Pattern.compile("(?s)(--[a-z0-9-]{1,40}(?==|$)|-[a-zA-Z])(.*)");

  private final Resources reserved;
  private final Deque<String> words = new ArrayDeque<>();
  private final Set<String> devices = new LinkedHashSet<>();
  private final Set<String> rules = new LinkedHashSet<>();
  private final Set<String> security = new LinkedHashSet<>();
  private final Set<String> namespaces = new TreeSet<>();
  private Optional<String> runtime = Optional.empty();
  private long shmBytes;
  private boolean privileged;
  private boolean gpus;

  private RunParser(Resources reserved) {
    this.reserved = reserved;
  }

  /** Returns empty if the text sets no option, as after an empty variable in a stack file. */
  static Optional<RunOptions> parse(String text, Resources reserved) {
    return Optional.of(new RunParser(reserved).read(text))
        .filter(options -> !options.equals(RunOptions.unprivileged(0, List.of())));
  }

  private RunOptions read(String text) {
    // The list form of a stack file's labels keeps the quotes.
    String line = QUOTED.matcher(text).matches() ? unquoted(text) : text;
    BadValue.unless(WORD.matcher(line).replaceAll("").isBlank(), "a quote is not closed");
    WORD.matcher(line)
        .results()
        .map(word -> unquoted(word.group()))
        .filter(word -> !word.equals("\\"))
        .forEach(words::add);
    while (!words.isEmpty()) {
      Matcher option = OPTION.matcher(words.remove());
      BadValue.unless(
          option.matches(),
          "it takes only options, without image or command; quote a value that has blanks");
      boolean hasValue = option.group(2).startsWith("=");
      if (hasValue) {
        words.push(option.group(2).substring(1));
      }
      applyOption(option.group(1), hasValue);
    }
    return new RunOptions(
        shmBytes,
        privileged,
        List.copyOf(devices),
        List.copyOf(rules),
        gpus,
        runtime,
        List.copyOf(namespaces),
        List.copyOf(security));
  }

  private static String unquoted(String word) {
    return QUOTED.matcher(word).replaceAll("$1$2");
  }

  private void applyOption(String name, boolean hasValue) {
    switch (name) {
      case "--shm-size" -> shmBytes = size(next());
      case "--privileged" ->
          privileged =
              !hasValue || value(name, "true|false", "true, false or no value").equals("true");
      case "--device" -> devices.add(device(next()));
      case "--device-cgroup-rule" ->
          rules.add(
              value(
                  name,
                  "[acb] (\\d+|\\*):(\\d+|\\*) [rwm]{1,3}",
                  "a quoted rule such as 'c 188:* rw'"));
      case "--gpus" -> {
        value(name, "all", "only all; for one GPU write --device nvidia.com/gpu=0");
        gpus = true;
      }
      case "--runtime" ->
          runtime =
              Optional.of(value(name, "\\w[\\w.-]*", "the name of a runtime, such as nvidia"));
      case "--pid", "--ipc", "--userns", "--cgroupns" -> {
        value(name, "host", "only host");
        namespaces.add(name.substring(2));
      }
      case "--security-opt" -> security.add(securityOpt(name));
      default ->
          throw new BadValue(
              Optional.ofNullable(StackKeys.byOption().get(name))
                  .map(key -> name + " has its own key in a stack file: use " + key)
                  .orElse(
                      name
                          + " is not supported. It takes --shm-size, --security-opt, --privileged, --device, --device-cgroup-rule, --gpus, --runtime, --pid, --ipc, --userns and --cgroupns"));
    }
  }

  private String next() {
    return words.isEmpty() ? "" : words.remove();
  }

  private String value(String name, String regex, String expected) {
    String value = next();
    BadValue.unless(value.matches(regex), name + " takes " + expected);
    return value;
  }

  /** Compose files write a colon, which the engine has deprecated. */
  private String securityOpt(String name) {
    String value =
        value(
            name,
            "no-new-privileges([=:]true)?|seccomp[=:]unconfined|apparmor[=:]\\S+|label[=:](disable|(user|role|type|level|filetype):\\S+)",
            "no-new-privileges, seccomp=unconfined, apparmor=PROFILE, label=disable or label=type:TYPE (also user, role, level)");
    return value.startsWith(RunOptions.NO_NEW_PRIVILEGES)
        ? RunOptions.NO_NEW_PRIVILEGES
        : value.replaceFirst("[=:]", "=");
  }

  private static long size(String text) {
    Optional<Long> bytes = ByteSize.parse(text);
    BadValue.unless(bytes.isPresent(), "--shm-size takes a size such as 256m");
    return bytes.orElseThrow();
  }

  private String device(String text) {
    Optional<String> kind = RunDevice.kind(text);
    String sample = text.startsWith("{") ? "/dev/x" : "x";
    RunDevice.of(text, List.of(new GenericResource.NamedResourceSpec(kind, Optional.of(sample))));
    kind.ifPresent(name ->
        BadValue.unless(
            isReserved(name),
            "{%1$s} needs a reservation of that kind: use deploy.resources.reservations.generic_resources, or --generic-resource %1$s=1"
                .formatted(name)));
    return text;
  }

  private boolean isReserved(String kind) {
    return reserved.genericOrEmpty().stream()
        .anyMatch(one ->
            one instanceof GenericResource.DiscreteResourceSpec count
                && count.resourceKind().equals(kind)
                && count.value().orElse(0L) > 0);
  }
}
