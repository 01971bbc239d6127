package dev.waggle.manager.adapter.observe;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.reading.monitor.Exposition;
import dev.waggle.manager.core.reading.monitor.Metric;
import jakarta.servlet.DispatcherType;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.FilterRegistration;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.annotation.WebListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The filter before the server's {@code /metrics}. It updates the registry, so that a scrape shows
 * one snapshot and nothing is computed between scrapes. It appends the histograms itself: Payara
 * counts a timer's buckets in a decaying sample, so they can decrease, which breaks {@code rate()}.
 */
public final class ScrapeFilter implements Filter {
  /** The attribute of the servlet context that holds the {@link Source}, if there is a registry. */
  public static final String SOURCE = "dev.waggle.metrics.source";

  /** Supplies the metrics of a scrape. The {@code registry} receives gauges and counters. */
  public record Source(Supplier<List<Metric>> metrics, Consumer<List<Metric>> registry) {}

  /** Installs the filter. An annotation could not order it after the gate's filter. */
  @WebListener
  public static final class Installer implements ServletContextListener {
    @Override
    public void contextInitialized(ServletContextEvent event) {
      FilterRegistration.Dynamic filter =
          event.getServletContext().addFilter("waggle-scrape", new ScrapeFilter());
      filter.setAsyncSupported(true);
      filter.addMappingForUrlPatterns(EnumSet.of(DispatcherType.REQUEST), true, "/metrics/*");
    }
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (!(request.getServletContext().getAttribute(SOURCE) instanceof Source source)) {
      chain.doFilter(request, response);
      return;
    }
    HttpServletResponse http = (HttpServletResponse) response;
    String text = scrape(source, (HttpServletRequest) request, http, chain);
    if (!text.isEmpty()) {
      http.getOutputStream().write(text.getBytes(UTF_8));
    }
  }

  /** Renders into memory, so that a slow client does not hold the lock. */
  private synchronized String scrape(
      Source source, HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    List<Metric> metrics = source.metrics().get();
    source.registry().accept(metrics.stream().filter(one -> !isHistogram(one)).toList());
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text);
    chain.doFilter(
        request,
        new HttpServletResponseWrapper(response) {
          @Override
          public PrintWriter getWriter() {
            return writer;
          }
        });
    if (!String.valueOf(response.getContentType()).startsWith("text/plain")) {
      return text.toString();
    }
    boolean isFullScrape = request.getPathInfo() == null && request.getQueryString() == null;
    if (isFullScrape) {
      text.write(Exposition.of(metrics.stream().filter(ScrapeFilter::isHistogram).toList()));
    }
    return Exposition.distinct(text.toString());
  }

  private static boolean isHistogram(Metric metric) {
    return metric.type() == Metric.Type.HISTOGRAM;
  }
}
