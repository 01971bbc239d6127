package dev.waggle.it.linear;

import dev.waggle.it.linear.Response.Outcome;

/**
 * One request with its response. Times are nanoseconds of one monotonic clock for all clients.
 *
 * @param manager the machine that it was sent to
 * @param group the few names that it is about; groups share no name, so each is checked alone
 * @param began before the request was sent
 * @param ended after the response has arrived, or the client has given up
 */
public record Call(
    int client,
    int manager,
    int group,
    long began,
    long ended,
    Request request,
    Response response) {
  public Outcome outcome() {
    return response.outcome();
  }

  public boolean isAcknowledgedWrite() {
    return request.kind().writes() && outcome() == Outcome.OK;
  }

  /** The latest moment at which the call can take effect. */
  long deadline() {
    return outcome() == Outcome.UNKNOWN ? Long.MAX_VALUE : ended;
  }

  Call with(Response other) {
    return new Call(client, manager, group, began, ended, request, other);
  }
}
