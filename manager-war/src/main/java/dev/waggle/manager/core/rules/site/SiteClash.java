package dev.waggle.manager.core.rules.site;

import dev.waggle.manager.core.rules.site.SiteClaim.Kind;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Label;
import dev.waggle.model.site.Site;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Two services that take the same rule or name at the recipe's proxy.
 *
 * @param id what both claim
 * @param label where {@code service} claims it
 * @param breaks whether Traefik drops both definitions, because they differ
 * @param isIntended whether it needs no warning
 */
public record SiteClash(
    Service service,
    Service owner,
    List<?> id,
    String label,
    boolean breaks,
    boolean isIntended,
    String text) {
  private static final int MAX_SHOWN = 300;

  /** More services with one claim would only repeat the message. */
  private static final int MAX_OWNERS = 20;

  private record OwnedClaim(Service owner, SiteClaim claim) {}

  /** Returns the clashes of these services, which are of one stack, with any other. */
  public static List<SiteClash> of(RecipeProxy proxy, List<Service> services) {
    List<Service> served = services.stream().filter(one -> proxy.serves(one.spec())).toList();
    if (served.isEmpty()) {
      return List.of();
    }
    Map<List<?>, List<OwnedClaim>> claimsById = new HashMap<>();
    // Other stacks come first, so that the limit never hides their claims.
    proxy.state().services().stream()
        .sorted(
            Comparator.comparing((Service other) -> other.stack().equals(served.getFirst().stack()))
                .thenComparing(Service::name))
        .forEach(other ->
            SiteClaim.of(other.spec())
                .forEach(claim ->
                    claimsById
                        .computeIfAbsent(claim.id(), _ -> new ArrayList<>())
                        .add(new OwnedClaim(other, claim))));
    List<SiteClash> clashes = new ArrayList<>();
    for (Service service : served) {
      for (SiteClaim claim : SiteClaim.of(service.spec())) {
        claimsById.getOrDefault(claim.id(), List.of()).stream()
            .filter(other -> !other.owner.id().equals(service.id()))
            .filter(other -> proxy.serves(other.owner.spec()))
            .limit(MAX_OWNERS)
            .filter(other ->
                claim.kind() != Kind.MIDDLEWARE
                    || !claim.definition().equals(other.claim.definition()))
            .forEach(other -> clashes.add(between(service, claim, other)));
      }
    }
    return clashes;
  }

  /** Whether the service may begin this clash. */
  public boolean isAllowed() {
    return !breaks && isShared(service);
  }

  private static boolean isShared(Service service) {
    return Label.SITE_SHARED.is(service.spec().labelsOrEmpty(), "true");
  }

  private static SiteClash between(Service service, SiteClaim claim, OwnedClaim other) {
    boolean isRule = claim.kind() == Kind.RULE;
    boolean differs = !claim.definition().equals(other.claim.definition());
    boolean breaks = differs && !isRule;
    String rename = "rename it in the labels, or let " + Site.KEY + " name routers and services";
    String result;
    if (breaks) {
      result = "with other settings, so Traefik drops both: " + rename;
    } else if (differs && isShared(service)) {
      result = "but only one gets its requests: to balance, give both the same Traefik service";
    } else {
      result =
          "so the two get each other's requests: %s. To share them, as blue and green do, add %s=true to deploy.labels"
              .formatted(
                  isRule ? "choose another host, or remove it there first" : rename,
                  Label.SITE_SHARED.key());
    }
    boolean isIntended = isShared(service) ? !differs : (!breaks && isShared(other.owner));
    String text =
        "service %s%s has the %s, too, %s"
            .formatted(
                other.owner.name(),
                other.owner.stack().map(" of stack "::concat).orElse(""),
                Printable.line(Printable.cut(claim.displayText(), MAX_SHOWN)),
                result);
    return new SiteClash(service, other.owner, claim.id(), claim.label(), breaks, isIntended, text);
  }
}
