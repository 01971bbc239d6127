package dev.waggle.manager.adapter.rest;

import dev.waggle.protocol.Paths;
import jakarta.servlet.ServletException;
import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Serves {@link OpenApiResource} at MicroProfile's path, because the server's generated document
 * would lack the gate's routes. Only a servlet can override that path.
 */
@WebServlet({"/openapi", "/openapi/*"})
public final class StandardOpenApiServlet extends HttpServlet {
  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws ServletException, IOException {
    request.getRequestDispatcher(Paths.OPENAPI).forward(request, response);
  }
}
