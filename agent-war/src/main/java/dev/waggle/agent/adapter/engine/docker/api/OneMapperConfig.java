package dev.waggle.agent.adapter.engine.docker.api;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.AuthConfigurations;
import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.RemoteApiVersion;
import com.github.dockerjava.core.SSLConfig;
import java.net.URI;
import org.jspecify.annotations.Nullable;

/**
 * A configuration whose clients share a mapper. docker-java's default returns a new copy for each
 * call, and each copy must introspect all classes again.
 */
final class OneMapperConfig implements DockerClientConfig {
  private final DockerClientConfig delegate;
  private final ObjectMapper mapper;

  OneMapperConfig(DockerClientConfig delegate) {
    this.delegate = delegate;
    this.mapper = delegate.getObjectMapper();
  }

  @Override
  public ObjectMapper getObjectMapper() {
    return mapper;
  }

  @Override
  public URI getDockerHost() {
    return delegate.getDockerHost();
  }

  @Override
  public RemoteApiVersion getApiVersion() {
    return delegate.getApiVersion();
  }

  @Override
  public String getRegistryUsername() {
    return delegate.getRegistryUsername();
  }

  @Override
  public String getRegistryPassword() {
    return delegate.getRegistryPassword();
  }

  @Override
  public String getRegistryEmail() {
    return delegate.getRegistryEmail();
  }

  @Override
  public String getRegistryUrl() {
    return delegate.getRegistryUrl();
  }

  /** Returns null: the node has no logins, and docker-java's lookup rejects valid image names. */
  @Override
  public @Nullable AuthConfig effectiveAuthConfig(String imageName) {
    return null;
  }

  @Override
  public AuthConfigurations getAuthConfigurations() {
    return delegate.getAuthConfigurations();
  }

  @Override
  @SuppressWarnings("deprecation") // still part of the interface
  public SSLConfig getSSLConfig() {
    return delegate.getSSLConfig();
  }
}
