package dev.waggle.manager.core.commands.stackvalues;

import static dev.waggle.manager.core.commands.stackvalues.ValueRules.KEY;
import static dev.waggle.manager.core.commands.stackvalues.ValueRules.LINES;
import static dev.waggle.manager.core.commands.stackvalues.ValueRules.NONE;
import static dev.waggle.manager.core.commands.stackvalues.ValueRules.TAG;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.commands.stackvalues.ValueRules.Situation;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.RevisedValue;
import dev.waggle.model.values.StackValue;
import dev.waggle.testing.SeedShare;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two laptops, a key and the console change one stack in random order. After each step the tasks,
 * the stored values and the plan must be what {@link ValueRules} says.
 */
@Tag(SeedShare.TAG)
class StackValuesPropertyTest extends Team {
  private static final String COMPOSE =
      """
      services:
        web: {image: 'web:${TAG:-1}', env_file: .env, secrets: [key]}
        worker: {image: 'worker:1', command: [v%d], environment: {PAY: '${PAY:-none}'}}
      secrets:
        key: {file: key.txt}
      """;
  private static final Set<Situation> REACHED = EnumSet.noneOf(Situation.class);

  /** A checkout's values, and what it has last sent. */
  private record Copy(Laptop laptop, Map<String, String> files, Map<String, String> sent) {}

  private record Revision(int code, String tag, Map<String, String> replaced) {}

  private final ValueRules rules = new ValueRules(REACHED);
  private final Laptop console = new Laptop(swarm, "carl", FILE);
  private final List<Copy> copies = new ArrayList<>();
  private final Map<Long, Revision> revisions = new TreeMap<>();
  private final List<String> steps = new ArrayList<>();
  private SplittableRandom random = new SplittableRandom(0);
  private int code;
  private int fresh;
  private String workerPay = "live-1";

  static LongStream seeds() {
    // With 123 a failed release goes back to a service that --only had left out.
    return LongStream.concat(SeedShare.current().of(1, 24), LongStream.of(123));
  }

  @AfterAll
  static void each_situation_was_reached() {
    if (SeedShare.current().isMany()) {
      assertThat(REACHED).containsExactly(Situation.values());
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_value_changes_only_when_somebody_gives_another(long seed) {
    random = new SplittableRandom(seed);
    console.isConsole = true;
    rules.stored.putAll(Map.of("PAY", "live-1", "DEBUG", "false", KEY, "key-1"));
    Map<String, String> sent = new TreeMap<>(Map.of("MAIL", NONE));
    sent.putAll(rules.stored);
    copies.add(new Copy(anna, new TreeMap<>(sent), new TreeMap<>(sent)));
    copies.add(new Copy(ben, new TreeMap<>(), new TreeMap<>()));
    anna.with("compose.yaml", COMPOSE.formatted(code)).edit(".env", "PAY", "SITE=a\nPAY").release();
    revisions.put(shop.stack().newestNumber(), new Revision(code, NONE, Map.of()));
    for (int step = 0; step < 30; step++) {
      switch (random.nextInt(10)) {
        case 0, 1, 2, 3 -> deployFromLaptop(pick(copies));
        case 4, 5 -> deployWithoutRecord(pick(List.of(job, console)));
        case 6, 7 -> order(pick(List.of(anna, job, console)));
        default -> rollBack();
      }
    }
  }

  private void deployFromLaptop(Copy copy) {
    if (copy.files().isEmpty() ? random.nextBoolean() : random.nextInt(10) == 0) {
      steps.add("a new clone, with the colleague's files");
      copy.files().putAll(copies.get(1 - copies.indexOf(copy)).files());
      copy.sent().clear();
      copy.laptop().record = Optional.empty();
    }
    if (random.nextInt(5) == 0
        && copy.files().equals(copy.sent())
        && rules.pending.isEmpty()
        && rules.get(TAG).equals(NONE)) {
      pullInto(copy);
    }
    if (!copy.files().isEmpty() && random.nextInt(4) > 0) {
      String name = name();
      copy.files().put(name, !name.equals(KEY) && random.nextInt(4) == 0 ? NONE : value(name));
    }
    if (deploy(copy.laptop(), copy.files(), copy.sent())) {
      copy.sent().putAll(copy.files());
    }
  }

  /** A checkout without changes of its own gets just the stack's values. */
  private void pullInto(Copy copy) {
    steps.add("pull");
    writeFiles(copy.laptop(), copy.files(), code);
    pull(copy.laptop());
    Map<String, String> lines =
        new EnvText(copy.laptop().files.getOrDefault(".env", ""), false).values();
    LINES.forEach(name -> copy.files().put(name, lines.getOrDefault(name, NONE)));
    copy.files().put(KEY, copy.laptop().files.getOrDefault(KEY, NONE));
    copy.files()
        .forEach(
            (name, value) -> assertThat(value).as(story(copy.laptop())).isEqualTo(rules.get(name)));
    copy.sent().putAll(copy.files());
    REACHED.add(Situation.PULLED);
  }

  private void deployWithoutRecord(Laptop sender) {
    Map<String, String> given = new TreeMap<>();
    if (random.nextBoolean()) {
      String name = name();
      given.put(name, value(name));
    }
    if (sender == job && random.nextBoolean()) {
      given.put(TAG, "t" + ++fresh);
    }
    deploy(sender, given, Map.of());
  }

  private boolean deploy(Laptop sender, Map<String, String> given, Map<String, String> sent) {
    boolean isOnly = random.nextInt(5) == 0;
    int commit = !isOnly && random.nextInt(3) == 0 ? ++fresh : code;
    steps.add(
        "deploy %s, sent %s, key %s, only %s, code %s"
            .formatted(given, sent, sender == job, isOnly, commit));
    writeFiles(sender, given, commit);
    if (isOnly) {
      sender.with(StackSource.ONLY_FILE, "services: {worker: {profiles: [--only]}}");
    }
    Map<String, String> before = Map.copyOf(rules.stored);
    boolean isAccepted = rules.deploy(given, sent, sender == job);
    assertThat(sender.deploy(it -> isOnly ? it.withCompose(List.of(StackSource.ONLY_FILE)) : it))
        .as(story(sender))
        .isEqualTo(isAccepted);
    if (!isAccepted) {
      assertThat(sender.said).as(story(sender)).contains("env pull", "env set");
      return false;
    }
    checkPlan(sender, before);
    rules
        .pending
        .keySet()
        .forEach(name ->
            assertThat(sender.said)
                .as(story(sender))
                .containsPattern("not in force: [\\w., ]*" + name));
    if (isNewRevision() && random.nextInt(4) == 0) {
      steps.add("it fails");
      Map<String, String> failed = Map.copyOf(rules.stored);
      rules.failBackTo(before);
      failAndGoBack(sender);
      settle(sender, failed);
      return true;
    }
    code = commit;
    workerPay = isOnly ? workerPay : rules.get("PAY");
    if (!workerPay.equals(rules.get("PAY"))) {
      REACHED.add(Situation.LEFT_OUT);
    }
    settle(sender, before);
    return true;
  }

  private static void writeFiles(Laptop sender, Map<String, String> given, int commit) {
    sender.files.clear();
    sender.with("compose.yaml", COMPOSE.formatted(commit));
    given.forEach((name, value) -> {
      switch (name) {
        case TAG -> sender.shell.put(TAG, value);
        case KEY -> sender.with(KEY, value);
        default ->
            sender.with(
                ".env",
                sender.files.getOrDefault(".env", "SITE=a\n")
                    + (value.equals(NONE) ? "" : name + "=" + value + "\n"));
      }
    });
  }

  private void order(Laptop sender) {
    Map<String, String> before = Map.copyOf(rules.stored);
    String name = name();
    Assignment order;
    if (!rules.pending.isEmpty() && random.nextBoolean()) {
      name = pick(List.copyOf(rules.pending.keySet()));
      boolean isWanted = random.nextBoolean();
      rules.settle(name, isWanted);
      order =
          new Assignment(
              name, isWanted ? Assignment.Verb.ACCEPT : Assignment.Verb.DISCARD, Optional.empty());
    } else if (!name.equals(KEY) && before.containsKey(name) && random.nextInt(3) == 0) {
      rules.give(name, NONE, true);
      order = new Assignment(name, Assignment.Verb.UNSET, Optional.empty());
    } else {
      rules.give(name, value(name), true);
      order = Assignment.set(name, rules.get(name));
    }
    steps.add("%s %s, now %s".formatted(order.verb(), name, rules.get(name)));
    assertThat(sender.set(order)).as(story(sender)).isTrue();
    if (rules.changedSince(before).containsKey("PAY")) {
      workerPay = rules.get("PAY");
    }
    settle(sender, before);
  }

  private void rollBack() {
    long newest = shop.stack().newestNumber();
    List<Long> targets =
        shop.stack().revisions().stream()
            .map(StackRevision::number)
            .filter(number -> number < newest && revisions.containsKey(number))
            .toList();
    if (targets.isEmpty()) {
      return;
    }
    long number = random.nextBoolean() ? targets.getFirst() : pick(targets);
    steps.add("roll back from %s to %s".formatted(newest, number));
    Revision target = Objects.requireNonNull(revisions.get(number));
    Revision undone = Objects.requireNonNull(revisions.get(newest));
    Map<String, String> before = Map.copyOf(rules.stored);
    boolean hasOnlyValues =
        number == newest - 1 && target.code() == undone.code() && target.tag().equals(undone.tag());
    rules.rollBack(target.tag(), hasOnlyValues ? undone.replaced() : Map.of());
    assertThat(console.rollBack(Optional.of(number), Optional.empty())).as(story(console)).isTrue();
    code = target.code();
    // A service that the target has left out may be left alone, but gets no old value back.
    if (!env("worker").equals(workerEnv())) {
      workerPay = rules.get("PAY");
    }
    settle(console, before);
  }

  private void settle(Laptop sender, Map<String, String> before) {
    shop.converge();
    if (isNewRevision()) {
      revisions.put(
          shop.stack().newestNumber(),
          new Revision(code, rules.get(TAG), rules.changedSince(before)));
    }
    checkPlan(sender, before);
    String story = story(sender);
    Map<String, String> stored = new TreeMap<>();
    shop.stack().values().values().forEach(one -> stored.put(one.key().shortName(), one.literal()));
    stored.remove("SITE");
    assertThat(stored).as(story).isEqualTo(rules.stored);
    Map<String, String> pending = new TreeMap<>();
    for (RevisedValue one : shop.stack().values().pending()) {
      pending.put(one.key().shortName(), one.value().map(StackValue::literal).orElse(NONE));
    }
    assertThat(pending).as(story).isEqualTo(rules.pending);
    assertThat(env("web"))
        .as(story)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(
                    Stream.of("SITE=a"),
                    LINES.stream()
                        .filter(stored::containsKey)
                        .map(name -> name + "=" + stored.get(name)))
                .toList());
    assertThat(env("worker")).as(story).isEqualTo(workerEnv());
    assertThat(secret()).as(story).isEqualTo(rules.get(KEY));
    assertThat(image("web")).as(story).isEqualTo("web:" + stored.getOrDefault(TAG, "1"));
  }

  private void checkPlan(Laptop sender, Map<String, String> before) {
    List<String> changes = new ArrayList<>();
    rules
        .changedSince(before)
        .forEach((name, old) ->
            changes.add(
                name
                    + (old.equals(NONE)
                        ? " create"
                        : rules.get(name).equals(NONE) ? " remove" : " update")));
    assertThat(sender.planned.orElseThrow().changes())
        .as(story(sender))
        .map(change -> change.name() + " " + change.action().apiName())
        .containsExactlyInAnyOrderElementsOf(changes);
    assertThat(sender.said).as(story(sender)).doesNotContain("live-", "key-");
  }

  private List<String> workerEnv() {
    return List.of("PAY=" + (workerPay.equals(NONE) ? "none" : workerPay));
  }

  private boolean isNewRevision() {
    return !revisions.containsKey(shop.stack().newestNumber());
  }

  private String story(Laptop sender) {
    return sender.said + "\nafter " + String.join("; before that, ", steps.reversed());
  }

  private String name() {
    return pick(List.of("PAY", "PAY", "DEBUG", "MAIL", KEY));
  }

  /** Few values, so that old ones come again. */
  private String value(String name) {
    return (name.equals(KEY) ? "key-" : "live-") + random.nextInt(1, 6);
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
