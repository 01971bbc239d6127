package dev.waggle.cli.stack.rollout;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.site.Rule;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteCheck.Outcome;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.model.stack.StackStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** After a rollout, has the leader request the stack's sites, and prints their answers. */
public record SiteFollower(StackApi api, Terminal terminal, Consumer<String> progress) {
  private static final String CERTIFICATE_LOG = "/services/https_certs/logs?stdout=1&tail=200";
  private static final int LONGEST_REASON = 500;

  /**
   * @param changed whether this command has stored or followed the rollout
   * @param started the services that this command has started or restarted
   */
  public int follow(String stack, long revision, boolean changed, List<String> started) {
    return report(await(stack, revision, changed, started));
  }

  /**
   * Fails for each site that is down, also if the started services are not known to be the cause.
   */
  public int requireUp(String stack, List<String> started) {
    long revision = api.status(stack).map(StackStatus::revision).orElse(0L);
    SiteCheck check = await(stack, revision, false, started);
    int exit = report(check);
    return check.sites().stream().anyMatch(one -> one.site().state() == SiteStatus.State.DOWN)
        ? Exit.FAILED
        : exit;
  }

  private SiteCheck await(String stack, long revision, boolean changed, List<String> started) {
    var request =
        new SiteCheck.Request(
            revision,
            UUID.randomUUID().toString(),
            changed,
            started,
            Optional.of(api.secondsLeft()));
    Set<String> said = new HashSet<>();
    while (true) {
      SiteCheck check = api.checkSites(stack, request);
      List<SiteStatus> pending = check.with(Outcome.PENDING);
      if (pending.isEmpty()) {
        return check;
      }
      for (SiteStatus site : pending) {
        boolean isDown = site.state() == SiteStatus.State.DOWN || site.cause().isPresent();
        if (said.add(isDown ? line(site) : site.url())) {
          progress.accept(
              isDown
                  ? "  %s: asking again for up to %s s".formatted(line(site), check.waitSeconds())
                  : "  " + site.url() + " waits for the proxy");
        }
      }
      api.sayStillWaiting(pending.stream().map(SiteFollower::line));
      api.pause();
    }
  }

  private int report(SiteCheck check) {
    List<SiteStatus> passed = check.with(Outcome.PASSED);
    List<SiteStatus> uncertified =
        passed.stream()
            .filter(site -> site.certificate().filter(one -> !one.valid()).isPresent())
            .toList();
    List<String> log = uncertified.isEmpty() ? List.of() : api.tryLog(CERTIFICATE_LOG);
    for (SiteStatus site : passed) {
      progress.accept(
          problem(site) + (uncertified.contains(site) ? "  " + certificate(site, log) : ""));
    }
    check.with(Outcome.WARNING).forEach(site -> terminal.printErr("warning: " + problem(site)));
    check.with(Outcome.FAILED).forEach(site -> terminal.printErr(problem(site)));
    List<SiteStatus> slow = check.with(Outcome.TIMED_OUT);
    slow.forEach(site -> terminal.printErr(problem(site)));
    if (!slow.isEmpty() && check.with(Outcome.FAILED).isEmpty()) {
      throw new Failure(
          Exit.UNKNOWN, "timed out, and a task does not listen yet: deploy again to wait for it");
    }
    if (!check.with(Outcome.FAILED).isEmpty()) {
      return Exit.FAILED;
    }
    check
        .unchecked()
        .ifPresent(names ->
            terminal.printWarning(
                "only the start of %s was checked: add a healthcheck to the file"
                    .formatted(Words.names(names))));
    return Exit.DONE;
  }

  /** Quotes what the recipe has last logged about the name. */
  private static String certificate(SiteStatus site, List<String> log) {
    String wildcard = Rule.wildcardOf(site.host());
    String prefix = (site.host().equals(Rule.sample(wildcard)) ? wildcard : site.host()) + ": ";
    boolean hasExpired = site.certificate().flatMap(SiteStatus.Certificate::expiresAt).isPresent();
    return (hasExpired ? "its certificate has expired" : "no certificate yet")
        + log.stream()
            .filter(line -> line.startsWith(prefix))
            .map(line -> Printable.cut(line.substring(prefix.length()).strip(), LONGEST_REASON))
            .distinct()
            .reduce((_, later) -> later)
            .map(reason -> "; https_certs says: " + reason)
            .orElse(": it is being ordered, see docker service logs https_certs");
  }

  private static String line(SiteStatus site) {
    return site.url() + "  " + site.answer();
  }

  private static String problem(SiteStatus site) {
    return line(site) + site.cause().map(cause -> ": " + cause).orElse("");
  }
}
