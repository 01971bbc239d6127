package dev.waggle.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the sites. A server of the test takes the published port, and plays the proxy. */
abstract class SiteScenes {
  private static final String HOST = "a-name-that-is-too-long-for-one-line.shop.example.test";

  private final Shop shop;

  SiteScenes(Shop shop) {
    this.shop = shop;
  }

  @Test
  void a_viewer_sees_a_site_that_is_down_until_it_answers() throws IOException {
    Browser browser = shop.browser;
    AtomicInteger status = new AtomicInteger(500);
    HttpServer proxy = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    proxy.createContext(
        "/",
        exchange -> {
          boolean isFront = exchange.getRequestURI().getPath().equals("/");
          exchange.getResponseHeaders().add("Location", "/login");
          exchange.sendResponseHeaders(isFront && status.get() != 200 ? 302 : status.get(), -1);
          exchange.close();
        });
    proxy.start();
    try {
      deploy(proxy.getAddress().getPort());
      shop.signIn("vera", "viewer");
      browser.visit("");
      browser.shows(".headline.bad", "1 of 1 site is down.");
      browser.shows("#sites", "http://" + HOST, "500", "docker service logs blog_web");
      browser.assertAccessible("sites");
      assertThat(browser.clipped()).isEmpty();
      browser.clickAt("#sites a[href^='#/services']");
      browser.shows("#status", "is down (500 after a redirect)");
      browser.visit("stacks/blog");
      browser.shows("#sites", HOST, "500");

      status.set(200);
      browser.shows("#sites", "200");
      browser.lacks("#sites .bad");
    } finally {
      proxy.stop(0);
      List.of("blog_web", "https_certs", "https_proxy").forEach(shop::remove);
      shop.swarm.send("DELETE", "/networks/web", "");
    }
  }

  private void deploy(int port) {
    shop.swarm.send("POST", "/networks/create", "{\"Name\":\"web\",\"Driver\":\"overlay\"}");
    create("https_proxy", 0, "", "{\"TargetPort\":80,\"PublishedPort\":" + port + "}");
    create("https_certs", 0, "", "");
    create(
        "blog_web",
        1,
        """
        ,"traefik.http.routers.blog.rule":"Host(`%s`)","traefik.http.routers.blog.entrypoints":"web",
        "traefik.http.services.blog.loadbalancer.server.port":"80"
        """
            .formatted(HOST),
        "");
  }

  private void create(String name, int replicas, String labels, String ports) {
    shop.swarm.send(
        "POST",
        "/services/create",
        """
        {"Name":"%s","Labels":{"com.docker.stack.namespace":"%s"%s},
         "Mode":{"Replicated":{"Replicas":%d}},"EndpointSpec":{"Ports":[%s]},
         "TaskTemplate":{"Networks":[{"Target":"web"}],
           "ContainerSpec":{"Image":"shop:1","Command":["sleep","3600"]}}}\
        """
            .formatted(name, name.split("_", 2)[0], labels, replicas, ports));
  }
}
