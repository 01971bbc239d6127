package dev.waggle.model.stack;

import dev.waggle.model.meta.ApiNamed;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.GitHead;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Body of {@code plan} and {@code deploy}. The first six components are a {@link StackSource}.
 *
 * @param keep the files of configs to take from the deployed ones, unless they are sent
 * @param directories the sources of relative binds that are directories
 * @param dialect by default that of the stack
 * @param check the checksum of the plan that the caller has seen
 * @param rules only a leader of 0.6 reads it
 * @param registryAuth logins by registry host, each as in {@code X-Registry-Auth}
 * @param images the stored images that the client has built, by the service's name in the swarm. If
 *     it is absent, a service with {@code build} keeps the stored image that it runs
 * @param useData the consent to the plan's old or empty data
 * @param set changes of the stack's values that win over the files and variables
 * @param imagesFrom the stack whose images the services get
 * @param shareSecrets the consent to give a new stack the secrets of another
 * @param noPrune spares the services that have left the files
 * @param head the commit that the files come from
 * @param startStopped whether a person confirms the plan, which then starts what was stopped
 * @param recipes the client's own of those that the files use. Without one the deployed stays
 * @param updateRecipes the consent to a recipe that may restart a database
 */
@RecordBuilder
public record DeployRequest(
    List<String> compose,
    List<String> envFiles,
    List<String> profiles,
    Optional<String> directory,
    Map<String, Payload> files,
    Map<String, String> variables,
    List<Input> keep,
    Optional<Map<String, ClientDirectory>> directories,
    Optional<Dialect> dialect,
    boolean prune,
    boolean strict,
    Optional<ResolveImage> resolveImage,
    Optional<String> check,
    String message,
    Optional<Integer> rules,
    Optional<Map<String, String>> registryAuth,
    Optional<Map<String, String>> images,
    Optional<List<String>> useData,
    Optional<Checkout> checkout,
    Optional<List<Assignment>> set,
    Optional<String> imagesFrom,
    Optional<Boolean> shareSecrets,
    Optional<Boolean> noPrune,
    Optional<GitHead> head,
    Optional<Boolean> startStopped,
    Optional<List<Recipe>> recipes,
    Optional<Boolean> updateRecipes)
    implements DeployRequestBuilder.With {
  /**
   * When a tag gets its newest digest. By default always, unless its {@code pull_policy} forbids
   * it.
   */
  public enum ResolveImage implements ApiNamed {
    ALWAYS,
    CHANGED,
    NEVER
  }

  /** Creates a request with default options. */
  public static DeployRequest of(StackSource source) {
    return new DeployRequest(
        source.compose(),
        source.envFiles(),
        source.profiles(),
        source.directory(),
        source.files(),
        source.variables(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        false,
        false,
        Optional.empty(),
        Optional.empty(),
        "",
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public StackSource source() {
    return new StackSource(compose, envFiles, profiles, directory, files, variables);
  }

  @Override
  public String toString() {
    return "DeployRequest" + compose;
  }
}
