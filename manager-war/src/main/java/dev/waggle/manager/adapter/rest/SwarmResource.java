package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.warn.ObjectWarnings;
import dev.waggle.manager.core.membership.cluster.ClusterCommands;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.RootCommands;
import dev.waggle.manager.core.membership.cluster.RootMaker;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.membership.cluster.TokenRotation;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.api.UnlockKey;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.validation.OlderApi;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/** {@code /swarm}. */
@RestResource
@Path("/swarm")
public class SwarmResource {
  private final SwarmMembership membership;
  private final Proposals proposals;
  private final RootMaker roots;

  @Inject
  public SwarmResource(SwarmMembership membership, Proposals proposals, RootMaker roots) {
    this.membership = membership;
    this.proposals = proposals;
    this.roots = roots;
  }

  @GET
  public Cluster inspect() {
    return proposals
        .read()
        .cluster()
        .orElseThrow(() -> RejectedException.unavailable(LocalSwarm.MANAGER_NOT_READY));
  }

  /** Answers the node's id as a JSON string. */
  @POST
  @Path("init")
  public Response init(@Context HttpServletRequest request, byte[] body) {
    SwarmInitRequest original = RequestBody.decode(body, SwarmInitRequest.class);
    SwarmInitRequest effective = OlderApi.request(original, ApiVersionFilter.of(request).minor());
    String id = membership.init(effective).value();
    byte[] text = ('"' + id + "\"\n").getBytes(StandardCharsets.US_ASCII);
    return ObjectWarnings.addTo(
        Response.ok(text, MediaType.APPLICATION_JSON_TYPE)
            .header(HttpHeaders.CONTENT_LENGTH, Integer.toString(text.length))
            .build(),
        ObjectWarnings.init(original, effective));
  }

  @POST
  @Path("join")
  public Response join(byte[] body) {
    membership.join(RequestBody.decode(body, SwarmJoinRequest.class));
    return EmptyAnswer.ok();
  }

  @POST
  @Path("leave")
  public Response leave(@QueryParam("force") @DefaultValue("") String force) {
    membership.leave(QueryFlag.lenient(force));
    return EmptyAnswer.ok();
  }

  @POST
  @Path("update")
  public Response update(
      @QueryParam("version") @DefaultValue("") String version,
      @QueryParam("rotateWorkerToken") @DefaultValue("") String rotateWorker,
      @QueryParam("rotateManagerToken") @DefaultValue("") String rotateManager,
      @QueryParam("rotateManagerUnlockKey") @DefaultValue("") String rotateUnlockKey,
      byte[] body) {
    ClusterSpec spec = RequestBody.decode(body, ClusterSpec.class);
    long index = VersionParameter.parse("swarm", version);
    TokenRotation rotation =
        new TokenRotation(
            QueryFlag.strictShort("rotateWorkerToken", rotateWorker),
            QueryFlag.strictShort("rotateManagerToken", rotateManager),
            QueryFlag.strictShort("rotateManagerUnlockKey", rotateUnlockKey));
    Command<ClusterId> update = ClusterCommands.update(index, spec, rotation);
    Cluster before = inspect();
    proposals.submit(RootCommands.withRotation(update, before, index, spec, roots));
    membership.awaitSealed();
    return ObjectWarnings.addTo(EmptyAnswer.ok(), ObjectWarnings.swarm(spec, before.spec()));
  }

  /** Returns the unlock key; an empty string without autolock, as in Docker. */
  @GET
  @Path("unlockkey")
  public Map<String, String> unlockKey() {
    Optional<String> key = inspect().bookkeeping().unlockKey();
    key.ifPresent(membership::onKeyFetched);
    return Map.of("UnlockKey", key.orElse(""));
  }

  @POST
  @Path("unlock")
  public Response unlock(byte[] body) {
    membership.unlock(RequestBody.decode(body, UnlockKey.class).unlockKey().orElse(""));
    return EmptyAnswer.ok();
  }
}
