package dev.waggle.manager.core.rules.text;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.schedule.Scheduler;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.model.task.CheckOutput;
import dev.waggle.model.task.Credentials;
import dev.waggle.model.task.PayloadErrors;
import dev.waggle.protocol.SecretValue;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Redacts task errors. Engines and templates quote rejected values, which may be passwords. */
public final class TaskErrors {
  private static final String ELLIPSIS = "…";

  /** Shorter values, such as {@code true} or a port, are in errors by chance. */
  private static final int MIN_SECRET_LENGTH = 6;

  /** Matches the start of a template expansion error. */
  private static final Pattern TEMPLATE =
      Pattern.compile("expanding (env|mounts(?= failed)|hostname(?= failed))");

  private static final Map<String, String> TEMPLATED =
      Map.of("env", "an environment variable", "mounts", "a mount", "hostname", "the host name");

  private static final Pattern SPACES = Pattern.compile(" +");
  private static final Pattern TEMPLATE_ACTION = Pattern.compile("(?s)\\{\\{.*?(?:}}|$)");

  /** Matches a Go-quoted string, even if truncation removed its closing quote. */
  private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.?)*+(?:\"|$)");

  /** The engine quotes the type of a mount that it refuses. That is a keyword, not a value. */
  private static final Pattern MOUNT_TYPE =
      Pattern.compile("(?<=mount config for type )\"(?:bind|volume|tmpfs|image|cluster|npipe)\"");

  /** Go's {@code exec: "x": stat x: no such file} repeats the command without quotes. */
  private static final Pattern STAT = Pattern.compile("(?s)(\": stat ).*(: [^:]*)$");

  private static final Pattern ANY_VALUE = Pattern.compile("(?<=\\S)" + Credentials.VALUE);

  /** A prefix of this length identifies a value, even in a truncated error. */
  private static final int PREFIX_LENGTH = 16;

  private TaskErrors() {}

  /** Redacts a history message by object type. A service's may end with a task's error. */
  public static String redactAll(String type, String message) {
    return switch (type) {
      case "task" -> redactAll(message);
      case "service" -> withoutTemplates(message);
      default -> message;
    };
  }

  /**
   * Removes all possible values from a task's message: quoted strings, what follows an equals sign,
   * and mount options. It needs no spec, so it also cleans what earlier versions have recorded. A
   * second call changes nothing.
   */
  public static String redactAll(String stored) {
    String message = withoutTemplates(stored);
    if (isPlain(message)) {
      return message;
    }
    String text =
        STAT.matcher(Credentials.redactMountAndUrl(message)).replaceFirst("$1" + ELLIPSIS + "$2");
    text = redactQuoted(text, _ -> true);
    return ANY_VALUE.matcher(text).replaceAll("=" + ELLIPSIS);
  }

  /**
   * Replaces the errors of templates and secret drivers with generic texts. They may quote escaped,
   * partial or unknown values, which a search cannot find.
   */
  public static String withoutTemplates(String message) {
    String text = PayloadErrors.withoutContent(SecretValue.withoutPluginMessage(message));
    Matcher template = TEMPLATE.matcher(text);
    if (!template.find()) {
      return text;
    }
    String status = text.substring(0, template.start());
    return (status.isEmpty() ? "" : status.substring(0, status.indexOf(':') + 1) + " ")
        + "the template in "
        + TEMPLATED.get(template.group(1))
        + " cannot be expanded";
  }

  /**
   * Whether no pattern can match, as for most messages. Without this shortcut, the patterns take a
   * fifth of the time of a log replay.
   */
  private static boolean isPlain(String text) {
    return !text.contains("\"")
        && !text.contains("=")
        && !text.contains("@")
        && !text.contains(", data: ");
  }

  /** Returns the task's error, redacted for viewers, for storage beyond the task's lifetime. */
  public static String forStorage(ClusterState state, Task failed) {
    String err = CheckOutput.strip(failed.status().err().orElse(""));
    return redactAll(state.specWithDefaultsOf(failed).map(spec -> redact(err, spec)).orElse(err));
  }

  /** Redacts the error, unless Waggle itself wrote it about a dependency or pinned data. */
  public static String redact(Task task, String error, RetainedSpec spec) {
    // These texts name only services, nodes and data, and their commands must stay whole.
    boolean isFromWaggle =
        Scheduler.isHeld(task)
            || DataAdvice.isBlockedByNode(task)
            || task.dataHint().obstacle().equals(Optional.of(error));
    return isFromWaggle ? error : redact(error, spec);
  }

  /** The error without the spec's variables, arguments, driver options and label values. */
  public static String redact(String error, RetainedSpec spec) {
    List<String> values = values(spec);
    String text = Printable.line(withoutTemplates(withSafeOutput(error, spec, values)));
    for (String value : values) {
      text = redactValue(text, value);
    }
    if (isPlain(text)) {
      return text;
    }
    text = Credentials.redact(text);
    return redactQuoted(text, quoted -> mayBeOfAValue(quoted, values));
  }

  private static String redactQuoted(String text, Predicate<String> mayBeSecret) {
    return QUOTED
        .matcher(text)
        .replaceAll(quoted ->
            !isMountType(text, quoted) && mayBeSecret.test(quoted.group())
                ? '"' + ELLIPSIS + '"'
                : "$0");
  }

  private static boolean isMountType(String text, MatchResult quoted) {
    return MOUNT_TYPE
        .matcher(text)
        .region(quoted.start(), quoted.end())
        .useTransparentBounds(true)
        .matches();
  }

  /** Whether the quoted text may be an escaped or partial value, which a search would miss. */
  private static boolean mayBeOfAValue(String quoted, List<String> values) {
    String inner = quoted.replace("\"", "");
    return inner.contains("\\")
        || (inner.length() >= MIN_SECRET_LENGTH
            && values.stream().anyMatch(v -> v.contains(inner)));
  }

  /**
   * Redacts health check output. It is dropped if the task has secrets or configs: they may be gone
   * by now, so they cannot be searched for. Truncated output may start in the middle of a value.
   */
  private static String withSafeOutput(String error, RetainedSpec spec, List<String> values) {
    String output = CheckOutput.of(error);
    ContainerSpec container = spec.taskTemplate().containerOrEmpty();
    if (!output.isEmpty()
        && !(container.secretsOrEmpty().isEmpty() && container.configsOrEmpty().isEmpty())) {
      return CheckOutput.strip(error) + "; docker service ps --no-trunc shows its output";
    }
    if (!output.startsWith(ELLIPSIS)) {
      return error;
    }
    String rest = output.substring(ELLIPSIS.length());
    for (int length = rest.length(); length >= MIN_SECRET_LENGTH; length--) {
      String end = rest.substring(0, length);
      if (values.stream().anyMatch(value -> value.endsWith(end))) {
        return CheckOutput.append(CheckOutput.strip(error), ELLIPSIS + rest.substring(length));
      }
    }
    return error;
  }

  private static String redactValue(String text, String value) {
    String prefix = value.substring(0, Math.min(PREFIX_LENGTH, value.length()));
    StringBuilder result = new StringBuilder();
    int from = 0;
    for (int at = text.indexOf(prefix); at >= 0; at = text.indexOf(prefix, from)) {
      int matched = prefix.length();
      while (matched < value.length()
          && at + matched < text.length()
          && text.charAt(at + matched) == value.charAt(matched)) {
        matched++;
      }
      boolean quoted = matched == value.length() || text.substring(at + matched).equals(ELLIPSIS);
      result.append(text, from, quoted ? at : at + 1).append(quoted ? ELLIPSIS : "");
      from = quoted ? at + matched : at + 1;
    }
    return result.append(text, from, text.length()).toString();
  }

  /** Returns the spec's values that must be hidden, longest first. */
  private static List<String> values(RetainedSpec spec) {
    ContainerSpec container = spec.taskTemplate().containerOrEmpty();
    List<String> words =
        Stream.of(
                container.command(),
                container.args(),
                container.healthcheck().flatMap(Healthcheck::test))
            .flatMap(list -> list.orElse(List.of()).stream())
            .toList();
    return Stream.of(
            container.env().orElse(List.of()).stream().flatMap(TaskErrors::valueAfterEquals),
            words.stream(),
            words.stream().flatMap(TaskErrors::valueAfterEquals),
            driverOptions(spec.taskTemplate()),
            container.labels().orElse(Map.of()).values().stream(),
            spec.serviceLabels().entrySet().stream()
                .filter(label -> !label.getKey().equals(Label.OWN_NAMES.key()))
                .map(Map.Entry::getValue))
        .flatMap(Function.identity())
        // Also hide the text between template actions, since the engine quotes expanded values.
        .flatMap(value ->
            Stream.concat(Stream.of(value), TEMPLATE_ACTION.splitAsStream(value)).distinct())
        .map(Printable::line)
        // Runs of spaces are collapsed in a health check's output.
        .flatMap(
            value -> Stream.of(value, SPACES.matcher(value).replaceAll(" ").strip()).distinct())
        .filter(value -> value.length() >= MIN_SECRET_LENGTH)
        .filter(value -> !container.imageOrEmpty().contains(value))
        .filter(value -> !value.equals(spec.serviceLabels().get(Labels.STACK)))
        .sorted(Comparator.comparingInt(String::length).reversed())
        .toList();
  }

  /** Returns driver options and their parts: the engine splits {@code o=user=a,password=b}. */
  private static Stream<String> driverOptions(TaskSpec task) {
    Stream<Driver> ofVolumes =
        task.containerOrEmpty().mountsOrEmpty().stream()
            .flatMap(mount -> mount.volumeOptions().flatMap(VolumeOptions::driverConfig).stream());
    return Stream.concat(task.logDriver().stream(), ofVolumes)
        .flatMap(driver -> driver.options().orElse(Map.of()).values().stream())
        .flatMap(option ->
            Stream.concat(
                Stream.of(option),
                Stream.of(option.split(",", -1)).flatMap(TaskErrors::valueAfterEquals)));
  }

  private static Stream<String> valueAfterEquals(String text) {
    return text.contains("=") ? Stream.of(text.substring(text.indexOf('=') + 1)) : Stream.empty();
  }
}
