package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.warn.ObjectWarnings;
import dev.waggle.manager.adapter.rest.write.PayloadWrite;
import dev.waggle.manager.adapter.rest.write.WriteInput;
import dev.waggle.manager.core.state.decision.Proposals;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The write routes that secrets and configs share. */
public abstract class PayloadResource {
  final Proposals proposals;
  private final PayloadWrite<?> write;

  PayloadResource(Proposals proposals, PayloadWrite<?> write) {
    this.proposals = proposals;
    this.write = write;
  }

  /** Throws if that driver cannot be used. Only secrets have one. */
  void requireDriver(String driver) {}

  List<String> driverWarnings() {
    return List.of();
  }

  @POST
  @Path("create")
  public Response create(@Context HttpServletRequest request, byte[] body) {
    WriteInput input = ApiVersionFilter.toWrite(request, body, Optional.empty());
    List<String> warnings = new ArrayList<>();
    Object id =
        proposals.submit(
            write.create(
                input,
                driver -> {
                  requireDriver(driver);
                  warnings.addAll(driverWarnings());
                }));
    warnings.addAll(write.warnings(body));
    return ObjectWarnings.addTo(
        Response.status(201).entity(Map.of("ID", id.toString())).build(), warnings);
  }

  @POST
  @Path("{id}/update")
  public Response update(
      @PathParam("id") String id,
      @QueryParam("version") @DefaultValue("") String version,
      byte[] body) {
    proposals.submit(write.update(id, version, body, this::requireDriver));
    return ObjectWarnings.addTo(EmptyAnswer.ok(), write.warnings(body));
  }

  @DELETE
  @Path("{id}")
  public Response remove(@PathParam("id") String id) {
    proposals.submit(write.remove(id));
    return Response.noContent().build();
  }
}
