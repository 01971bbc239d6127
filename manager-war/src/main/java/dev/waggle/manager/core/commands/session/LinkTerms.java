package dev.waggle.manager.core.commands.session;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.ConsoleSession;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** The user name, role and session lifetime that a login link grants. */
public record LinkTerms(String name, ConsoleRole role, Duration lifetime) {
  private static final Duration DEFAULT_LIFETIME = Duration.ofHours(24);
  private static final Duration MAX_LIFETIME = Duration.ofDays(30);
  private static final Duration MAX_LOCAL_LIFETIME = Duration.ofHours(1);

  /** Validates the request and applies the defaults. */
  public static Verdict<LinkTerms> of(LinkRequest request) {
    String name = request.name().orElse("admin");
    Optional<ConsoleRole> role =
        ConsoleRole.fromApi(request.role().orElse(ConsoleRole.ADMINISTRATOR.apiName()));
    Duration lifetime = request.lifetime().orElse(DEFAULT_LIFETIME);
    if (!name.matches(ConsoleSession.NAME)) {
      return invalid(
          "invalid Name: up to 63 letters, digits and _.-, beginning with a letter or a digit");
    }
    if (role.isEmpty()) {
      return invalid("invalid Role: must be viewer, operator or administrator");
    }
    if (lifetime.toSeconds() < 1 || lifetime.compareTo(MAX_LIFETIME) > 0) {
      return invalid("invalid Lifetime: must be between 1 second and 30 days");
    }
    if (role.get() == ConsoleRole.ADMINISTRATOR && lifetime.compareTo(DEFAULT_LIFETIME) > 0) {
      return invalid(
          "invalid Lifetime: an administrator's session lasts 24 hours at most; choose a shorter time or another role");
    }
    return Verdict.accepted(new LinkTerms(name, role.get(), lifetime));
  }

  private static Verdict<LinkTerms> invalid(String message) {
    return Verdict.refused(Rejection.badParameter(message));
  }

  /** Returns the reduced terms that a manager grants without a leader: view-only and short. */
  public LinkTerms withoutLeader() {
    return new LinkTerms(name, ConsoleRole.VIEWER, lifetime).atMost(MAX_LOCAL_LIFETIME);
  }

  LinkTerms atMost(Duration longest) {
    return lifetime.compareTo(longest) <= 0 ? this : new LinkTerms(name, role, longest);
  }

  /** Creates an unopened link with these terms. */
  public ConsoleSession newLink(
      ConsoleSessionId id, String codeHash, String createdBy, Instant now, long clusterMillis) {
    return new ConsoleSession(
        id,
        Version.NONE,
        name,
        role,
        now,
        clusterMillis,
        createdBy,
        lifetime,
        codeHash,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
