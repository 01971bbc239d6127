package dev.waggle.it.container;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Shares one node among all test classes, because it is slow to start. Each test must leave it
 * working, in a swarm or not.
 */
final class SharedNode implements ParameterResolver {
  private record Started(NodeProcess node) implements AutoCloseable {
    static Started now() {
      try {
        return new Started(NodeProcess.start());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() {
      node.close();
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext test) {
    return parameter.getParameter().getType() == NodeProcess.class;
  }

  @Override
  public NodeProcess resolveParameter(ParameterContext parameter, ExtensionContext test) {
    return test.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedNode.class))
        .getOrComputeIfAbsent(Started.class, _ -> Started.now(), Started.class)
        .node();
  }
}
