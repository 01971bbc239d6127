package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.ByEngine;
import dev.waggle.manager.core.state.Rejection.ByStore;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.Headers;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.ExceptionMapper;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The only class that knows which HTTP status a refusal has. */
public final class RejectionMapper implements ExceptionMapper<RejectedException> {
  private static final Pattern MISSING_NETWORK =
      Pattern.compile("network ([\\w.-]{1,255}) not found");

  @Override
  public Response toResponse(RejectedException e) {
    Response answer = error(status(e.rejection()), e.rejection().message());
    Matcher network = MISSING_NETWORK.matcher(e.rejection().message());
    if (answer.getStatus() == 500 && network.matches()) {
      return Response.fromResponse(answer)
          .header(Headers.MISSING_NETWORK, network.group(1))
          .build();
    }
    return LeaderErrors.contains(e.rejection())
        ? Response.fromResponse(answer).header(Headers.UNDECIDED, "true").build()
        : answer;
  }

  /** An answer in Docker's error form. */
  static Response error(int status, String message) {
    return Response.status(status)
        .type(MediaType.APPLICATION_JSON_TYPE)
        .entity(new ErrorAnswer(message))
        .build();
  }

  /** The one member of every error body; its name is lower case on the wire. */
  record ErrorAnswer(String message) {}

  public static int status(Rejection rejection) {
    return switch (rejection) {
      case ByStore store ->
          switch (store.code()) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS -> 409;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case RESOURCE_EXHAUSTED, DEADLINE_EXCEEDED, INTERNAL, UNKNOWN -> 500;
          };
      case ByEngine engine ->
          switch (engine.kind()) {
            case BAD_PARAMETER -> 400;
            case UNAUTHORIZED -> 401;
            case FORBIDDEN -> 403;
            case NOT_FOUND -> 404;
            case CONFLICT -> 409;
            case SYSTEM -> 500;
            case NOT_IMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
          };
    };
  }
}
