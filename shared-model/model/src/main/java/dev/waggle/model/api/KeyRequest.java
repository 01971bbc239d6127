package dev.waggle.model.api;

/** Asks for a client's certificate that is valid only for this stack. */
public record KeyRequest(String stack, ClientRequest client) {}
