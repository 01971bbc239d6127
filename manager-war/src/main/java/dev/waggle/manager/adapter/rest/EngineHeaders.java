package dev.waggle.manager.adapter.rest;

import dev.waggle.model.api.EngineVersion;
import dev.waggle.protocol.Headers;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerResponseContext;
import jakarta.ws.rs.container.ContainerResponseFilter;
import jakarta.ws.rs.core.MultivaluedMap;

/** The headers that every answer of an engine carries, errors too. */
public final class EngineHeaders implements ContainerResponseFilter {
  /** The request attribute with the Raft index of the state that served a stale read. */
  public static final String READ_INDEX = "dev.waggle.shown-index";

  @Override
  public void filter(ContainerRequestContext request, ContainerResponseContext response) {
    MultivaluedMap<String, Object> headers = response.getHeaders();
    headers.putSingle("Api-Version", ApiVersionFilter.highest(request).text());
    headers.putSingle("Docker-Experimental", "false");
    headers.putSingle("Ostype", "linux");
    headers.putSingle("Server", EngineVersion.SERVER);
    if (request.getProperty(READ_INDEX) instanceof Long index) {
      headers.putSingle(Headers.INDEX, Long.toString(index));
    }
  }
}
