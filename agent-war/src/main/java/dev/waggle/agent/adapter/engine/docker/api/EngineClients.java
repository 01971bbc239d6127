package dev.waggle.agent.adapter.engine.docker.api;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Creates the docker-java clients of one engine. They share one JSON mapper and its caches. */
public final class EngineClients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private final DockerClientConfig config;
  private final Path directory;
  private final Function<Optional<Duration>, DockerHttpClient> transport;

  private EngineClients(
      DockerClientConfig config,
      Path directory,
      Function<Optional<Duration>, DockerHttpClient> transport) {
    this.directory = directory;
    this.config = config;
    this.transport = transport;
  }

  /**
   * @param address such as {@code unix:///var/run/docker.sock}
   * @param configuration a directory that holds no Docker configuration
   */
  public static EngineClients of(URI address, Path configuration) {
    DockerClientConfig config = config(address, configuration);
    return new EngineClients(config, configuration, limit -> http(config, limit));
  }

  /**
   * Builds a config that ignores the operator's home directory, environment and system properties.
   * A login there would be sent to every registry, and an API version there may be unsupported.
   */
  static DockerClientConfig config(URI address, Path configuration) {
    return new OneMapperConfig(
        new DefaultDockerClientConfig.Builder()
            .withDockerHost(address.toString())
            .withDockerTlsVerify(false)
            .withDockerConfig(configuration.toString())
            .withRegistryUrl(AuthConfig.DEFAULT_SERVER_ADDRESS)
            .build());
  }

  /** Returns the agent's own directory that docker-java uses in place of {@code ~/.docker}. */
  public Path directory() {
    return directory;
  }

  /** Clients whose requests go to {@code engine} instead of over a socket. */
  public EngineClients withTransport(DockerHttpClient engine) {
    return new EngineClients(config, directory, _ -> engine);
  }

  /** Returns a client on a possibly shared connection. Closing the client closes the connection. */
  public DockerClient client(DockerHttpClient connection) {
    return DockerClientImpl.getInstance(config, connection);
  }

  /** A blocking connection without docker-java. */
  public static SocketChannel connect(URI engine) throws IOException {
    return SocketChannel.open(
        "unix".equals(engine.getScheme())
            ? UnixDomainSocketAddress.of(engine.getPath())
            : new InetSocketAddress(engine.getHost(), engine.getPort()));
  }

  /** Pings the engine over a new connection. Any response counts as success. */
  public void ping(Duration timeout) {
    try {
      if ("unix".equals(address().getScheme())) {
        new LocalHttp(Path.of(address().getPath())).get("/_ping", timeout);
      }
    } catch (SocketTimeoutException e) {
      throw EngineFailure.temporary(
          "the engine does not answer in time: it stops, starts or hangs", e);
    } catch (IOException e) {
      throw EngineAnswers.failure("", new UncheckedIOException(e));
    }
  }

  public URI address() {
    return config.getDockerHost();
  }

  public ObjectMapper mapper() {
    return config.getObjectMapper();
  }

  /**
   * Connects when first used.
   *
   * @param limit how long an answer may take to begin; empty: forever
   */
  public DockerHttpClient connection(Optional<Duration> limit) {
    return transport.apply(limit);
  }

  private static DockerHttpClient http(DockerClientConfig config, Optional<Duration> limit) {
    ZerodepDockerHttpClient.Builder http =
        new ZerodepDockerHttpClient.Builder()
            .dockerHost(config.getDockerHost())
            .connectionTimeout(CONNECT_TIMEOUT);
    limit.ifPresent(http::responseTimeout);
    return http.build();
  }
}
