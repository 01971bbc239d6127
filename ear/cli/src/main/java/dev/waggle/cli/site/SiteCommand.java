package dev.waggle.cli.site;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Columns;
import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Matches;
import dev.waggle.cli.command.SwarmCommand;
import dev.waggle.json.EngineJson;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.protocol.Paths;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "site ls")
public final class SiteCommand extends SwarmCommand {
  @Option(names = "--format", paramLabel = "json")
  @Matches(regex = "json", expected = "json")
  Optional<String> format = Optional.empty();

  @Override
  public int run(Invocation call) {
    try (Connection connection = target.dockerTarget(call.caller())) {
      String answer = connection.get(Paths.SITES);
      var sites = EngineJson.api().listFromJson(answer.getBytes(UTF_8), SiteStatus.class);
      if (format.isPresent()) {
        call.terminal().printDocument(answer);
      } else {
        (sites.isEmpty() ? List.of(whyNone(connection)) : lines(sites))
            .forEach(call.terminal()::print);
      }
      return 0;
    }
  }

  private static String whyNone(Connection connection) {
    return connection
            .trySend("GET", "/services/https_proxy", connection.timeout())
            .filter(proxy -> proxy.status() == 404)
            .isPresent()
        ? "No sites: Waggle checks only those of its HTTPS stack. Set it up with examples/https/setup EMAIL."
        : "No sites. Give a service \"x-waggle-site: NAME:PORT\" in its Compose file, and deploy it.";
  }

  private static List<String> lines(List<SiteStatus> sites) {
    String heading = "SITE ANSWER TIME CERTIFICATE SERVICE";
    List<String> lines =
        new ArrayList<>(
            Columns.of(heading, Integer.MAX_VALUE, sites.stream().map(SiteCommand::cells)));
    for (SiteStatus site : sites) {
      String subject = site.url() + (site.state() == SiteStatus.State.DOWN ? " is down:" : ":");
      site.cause().ifPresent(cause -> lines.addAll(List.of("", subject, "  " + cause)));
    }
    if (sites.stream()
        .anyMatch(
            site -> site.certificate().filter(SiteStatus.Certificate::needsIssuing).isPresent())) {
      lines.addAll(List.of("", "Why a certificate is not issued: docker service logs https_certs"));
    }
    return lines;
  }

  private static List<String> cells(SiteStatus site) {
    return List.of(
        site.url(),
        site.answer(),
        site.millis().map(millis -> millis + " ms").orElse("-"),
        site.certificate().map(SiteCommand::certificate).orElse("-"),
        site.service());
  }

  private static String certificate(SiteStatus.Certificate one) {
    String word = !one.valid() ? "expired " : one.expiresSoon() ? "expires soon, " : "until ";
    return one.expiresAt()
        .map(end -> word + LocalDate.ofInstant(end, ZoneOffset.UTC))
        .orElse("missing");
  }
}
