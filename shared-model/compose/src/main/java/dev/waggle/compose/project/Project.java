package dev.waggle.compose.project;

import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.ProjectPaths;
import java.util.List;
import java.util.Optional;

/**
 * All files of a stack as one tree, with variables replaced.
 *
 * <ul>
 *   <li>The root is a mapping. So are {@code services} and each service, and {@code networks},
 *       {@code volumes}, {@code secrets} and {@code configs} if they are there. No other type is
 *       checked. A number or boolean may be text, because a variable gave it.
 *   <li>These are removed: {@code name}, {@code version}, {@code include} and {@code x-} keys of
 *       the root; {@code extends}, {@code profiles}, {@code env_file} and {@code label_file} of a
 *       service; and services of inactive profiles, in dialect compose with the secrets and configs
 *       that only they use.
 *   <li>A service's {@code environment} is a mapping of scalars. A key without a value takes the
 *       variable's value, or is null. Values that YAML alters, such as {@code 1.10}, were already
 *       warned about.
 *   <li><b>All other keys can have each short and long form of the specification.</b> Merging may
 *       turn a list of {@code KEY=VALUE} or of names into a mapping, and a text into a list.
 *   <li>The {@code file} of a secret or config is a path for {@link Reader}. The source of a bind,
 *       in both forms, is absolute or starts with a dot and is relative to the project; {@code ~}
 *       is replaced. {@link ProjectPaths#resolve} makes it a path for the reader, or absolute.
 * </ul>
 *
 * @param directory the absolute path of the project; absent for pasted text
 * @param inactive the services of inactive profiles
 * @param leftOut those of them that only {@code --only} leaves out
 */
public record Project(
    String name,
    Dialect dialect,
    Optional<String> directory,
    Node root,
    Notes notes,
    Reader reader,
    List<Node> inactive,
    List<Node> leftOut) {
  /** Reads secrets, configs and mounted files. A stack revision does not store their bytes. */
  public interface Reader {
    /** Reads the file that the node names. On failure, reports an error and returns empty. */
    Optional<Payload> file(Node path, int maxBytes, boolean secret);

    /** Reads the variable that the node names. If unset, reports an error and returns empty. */
    Optional<String> variable(Node name, boolean secret);

    /** Reads a variable from the env files of the project that defines a service or secret. */
    Optional<String> fileVariable(Node owner, String name);

    /** The name that {@code --env} gave, or nothing. */
    String environment();

    /**
     * Reads the source of a bind mount, if it is a file. Reports no error, because a manager cannot
     * distinguish a directory from a file that was not sent.
     */
    Optional<Payload> bindSource(Node bind, String path, int maxBytes);
  }
}
