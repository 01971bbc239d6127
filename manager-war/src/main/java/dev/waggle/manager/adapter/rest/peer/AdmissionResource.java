package dev.waggle.manager.adapter.rest.peer;

import dev.waggle.manager.adapter.rest.EmptyAnswer;
import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.membership.cluster.Admission;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AddressChange;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.Headers;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.JoinRequest;
import dev.waggle.protocol.Paths;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RenewGrant;
import dev.waggle.protocol.RenewRequest;
import dev.waggle.protocol.RootAnswer;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.SecurityContext;
import java.util.Optional;

/**
 * The membership routes of the cluster port: fetch the root CA, join, renew a certificate, and join
 * or leave the Raft voters. The gate identifies the calling node by its certificate.
 */
@RestResource
@Path("/")
public class AdmissionResource {
  private final Admission admission;

  @Inject
  public AdmissionResource(Admission admission) {
    this.admission = admission;
  }

  @GET
  @Path(Paths.ROOT)
  public RootAnswer root() {
    return admission.root();
  }

  @POST
  @Path(Paths.JOIN)
  public JoinGrant join(@HeaderParam(Headers.PEER) @DefaultValue("") String peer, byte[] body) {
    return admission.join(RequestBody.decode(body, JoinRequest.class), peer);
  }

  @POST
  @Path(Paths.RENEW)
  public RenewGrant renew(
      @Context SecurityContext caller,
      @HeaderParam(Headers.CERTIFICATE) @DefaultValue("") String presented,
      byte[] body) {
    NodeId node = CallerNode.of(caller);
    RenewRequest request = RequestBody.decode(body, RenewRequest.class);
    Optional<String> currentPem =
        Optional.of(presented)
            .filter(text -> !text.isEmpty())
            .map(text -> "-----BEGIN CERTIFICATE-----\n" + text + "\n-----END CERTIFICATE-----\n");
    return admission.renew(
        node, new RenewRequest(request.certificateRequest(), request.raftAddr(), currentPem));
  }

  @POST
  @Path(Paths.JOIN_VOTERS)
  public Response joinVoters(@Context SecurityContext caller) {
    admission.joinVoters(CallerNode.manager(caller));
    return EmptyAnswer.ok();
  }

  @POST
  @Path(Paths.LEAVE_VOTERS)
  public Response leaveVoters(@Context SecurityContext caller) {
    admission.leaveVoters(CallerNode.manager(caller));
    return EmptyAnswer.ok();
  }

  @POST
  @Path(Paths.READMIT)
  public RaftMembership readmit(@Context SecurityContext caller) {
    return admission.readmit(CallerNode.manager(caller));
  }

  @POST
  @Path(Paths.VOTER_ADDRESS)
  public Response changeAddress(@Context SecurityContext caller, byte[] body) {
    admission.updateAddresses(
        CallerNode.manager(caller), RequestBody.decode(body, AddressChange.class));
    return EmptyAnswer.ok();
  }

  @GET
  @Path(Paths.EPOCH)
  public EpochStatus epochStatus(@Context SecurityContext caller) {
    return admission.epochStatus(CallerNode.ifAny(caller));
  }
}
