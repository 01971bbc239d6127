package dev.waggle.manager.adapter.rest;

/** Wraps a response entity, so that {@link JsonBodyWriter} wins over the server's own writers. */
record JsonBody(Object value) {}
