package dev.waggle.manager.adapter.rest.site;

import dev.waggle.manager.adapter.rest.KeyScope;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.write.Fields;
import dev.waggle.manager.core.commands.stack.SiteVerdict;
import dev.waggle.manager.core.deciders.stack.Overlap;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.model.stack.Rollout;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.util.List;
import java.util.Optional;

/** What the sites answer. */
@RestResource
@Path(Paths.SITES)
public class SitesResource {
  private final Proposals proposals;
  private final SiteSource sites;

  @Inject
  public SitesResource(Proposals proposals, SiteSource sites) {
    this.proposals = proposals;
    this.sites = sites;
  }

  @GET
  public List<SiteStatus> list() {
    proposals.stale(); // a worker has no sites: it refuses
    Optional<String> own = KeyScope.of(proposals).stack();
    return sites.statuses().stream()
        .filter(site -> own.isEmpty() || site.stack().equals(own))
        .toList();
  }

  @POST
  @Path("check/{stack}")
  public SiteCheck check(@PathParam("stack") String name, byte[] body) {
    SiteCheck.Request request = Fields.strict(body, SiteCheck.Request.class);
    if (!request.id().matches("[\\w-]{1,64}")) {
      throw RejectedException.badParameter("ID must be 1 to 64 letters, digits, - and _");
    }
    Stack.existing(proposals.read(), name).orThrow();
    for (long revision : sites.replacedWhileDown(name)) {
      proposals.submit(new SiteVerdict(name, revision, Rollout.FAILED));
    }
    SiteCheck check = sites.check(name, request);
    // Read again: the answers may be those of a revision that was stored meanwhile.
    Optional<Stack> stack =
        new Overlap(Stack.existing(proposals.read(), name).orThrow()).asOf(request.revision());
    if (stack.isPresent()) {
      stack
          .flatMap(Stack::newest)
          .flatMap(newest -> SiteVerdict.of(newest, request, check))
          .ifPresent(proposals::submit);
    } else if (!check.sites().isEmpty()) {
      throw RejectedException.conflict(
          "revision %s is not the newest: see waggle stack history %s"
              .formatted(request.revision(), name));
    }
    return check;
  }
}
