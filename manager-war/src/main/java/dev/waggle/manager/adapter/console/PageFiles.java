package dev.waggle.manager.adapter.console;

import jakarta.servlet.annotation.WebServlet;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;

/**
 * Serves the console's static files under {@code /ui/}, with security headers. They need no login,
 * because they contain no swarm data.
 */
@WebServlet(urlPatterns = {"", "/ui/*"})
public final class PageFiles extends HttpServlet {
  private static final long serialVersionUID = 1L;

  private static final Map<String, String> HEADERS =
      Map.of(
          "Content-Security-Policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; form-action 'none'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types lit-html",
          "X-Content-Type-Options",
          "nosniff",
          "Referrer-Policy",
          "no-referrer",
          "Cross-Origin-Opener-Policy",
          "same-origin",
          // Revalidate on each load, so that modules of two versions are never mixed.
          "Cache-Control",
          "no-cache");

  private static final byte[] NOT_FOUND =
      "{\"message\":\"page not found\"}\n".getBytes(StandardCharsets.UTF_8);

  @Override
  protected void doGet(HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    String path = request.getPathInfo();
    if (path == null || request.getServletPath().isEmpty()) {
      // Relative: the server does not know the address that the browser used.
      response.setStatus(HttpServletResponse.SC_FOUND);
      response.setHeader("Location", "ui/");
      response.setContentLength(0);
      return;
    }
    Optional<PageFile> found =
        PageFile.read(path, request.getServletContext()::getResourceAsStream);
    if (found.isEmpty()) {
      response.setStatus(HttpServletResponse.SC_NOT_FOUND);
      send(response, "application/json", NOT_FOUND);
      return;
    }
    PageFile file = found.get();
    HEADERS.forEach(response::setHeader);
    response.setHeader("ETag", file.tag());
    if (file.matchesEtag(request.getHeader("If-None-Match"))) {
      response.setStatus(HttpServletResponse.SC_NOT_MODIFIED);
    } else {
      send(response, file.type(), file.bytes());
    }
  }

  private static void send(HttpServletResponse response, String type, byte[] bytes)
      throws IOException {
    response.setContentType(type);
    response.setContentLength(bytes.length);
    response.getOutputStream().write(bytes);
  }
}
