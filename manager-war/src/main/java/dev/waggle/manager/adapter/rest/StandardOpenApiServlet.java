package dev.waggle.manager.adapter.rest;

import dev.waggle.protocol.Paths;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * MicroProfile's path for the description of {@link OpenApiResource}. The server's own description
 * would lack every route that is not a resource. Only a servlet can take the path from the server.
 */
@WebServlet({"/openapi", "/openapi/*"})
public final class StandardOpenApiServlet extends HttpServlet {
  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    request.getRequestDispatcher(Paths.OPENAPI).forward(request, response);
  }
}
