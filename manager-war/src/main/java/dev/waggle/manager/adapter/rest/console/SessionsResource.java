package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.QueryFlag;
import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.commands.session.ConsoleLogins;
import dev.waggle.manager.core.commands.session.SessionSummary;
import dev.waggle.manager.core.commands.session.SignIn;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;

/** The console's sign-in links and sessions. The manager that gets the request answers it. */
@RestResource
@Path(Paths.CONSOLE)
public class SessionsResource {
  private static final String KEEP_MADE = "keep-made";

  private final ConsoleLogins logins;

  @Inject
  public SessionsResource(ConsoleLogins logins) {
    this.logins = logins;
  }

  @POST
  @Path("links")
  public Response link(byte[] body) {
    return Response.status(201)
        .entity(logins.createLink(RequestBody.decode(body, LinkRequest.class)))
        .build();
  }

  @POST
  @Path("session")
  public Response open(byte[] body) {
    ConsoleLogins.Opened opened = logins.open(RequestBody.decode(body, SignIn.class));
    return Response.status(201)
        .header("Set-Cookie", opened.setCookie())
        .entity(opened.session())
        .build();
  }

  @GET
  @Path("session")
  public SessionSummary current() {
    return logins.callerSession();
  }

  /** Ends the session but leaves its cookie, because another tab may have set a new one. */
  @DELETE
  @Path("session")
  public Response signOut() {
    logins.end(logins.callerSession().id().value(), true);
    return Response.noContent().build();
  }

  @GET
  @Path("sessions")
  public List<SessionSummary> list() {
    return logins.list();
  }

  @DELETE
  @Path("sessions")
  public Response endAll() {
    logins.endAll();
    return Response.noContent().build();
  }

  @DELETE
  @Path("sessions/{id}")
  public Response end(
      @PathParam("id") String id, @QueryParam(KEEP_MADE) @DefaultValue("") String keep) {
    logins.end(id, QueryFlag.strictShort(KEEP_MADE, keep));
    return Response.noContent().build();
  }
}
