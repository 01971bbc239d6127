package dev.waggle.manager.adapter.rest;

import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;

/** 200 without a body, which Docker answers where 204 would be expected. */
public final class EmptyAnswer {
  private EmptyAnswer() {}

  public static Response ok() {
    return Response.ok().header(HttpHeaders.CONTENT_LENGTH, "0").build();
  }
}
