package dev.waggle.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The Docker API of one node, over its local socket. */
final class SwarmApi {
  private static final Duration QUICK = Duration.ofSeconds(10);

  /** Longer than the 20 s that a join waits for the managers. */
  private static final Duration MEMBERSHIP = Duration.ofSeconds(60);

  private final Path socket;
  private final DockerClient quick;
  private final DockerClient patient;

  SwarmApi(Path socket) {
    this.socket = socket;
    this.quick = new DockerClient(socket, QUICK);
    this.patient = new DockerClient(socket, MEMBERSHIP);
  }

  /** A refusal, with the server's own words. */
  static class Refused extends Exception {
    private static final long serialVersionUID = 1L;

    Refused(String message) {
      super(message);
    }
  }

  /** Nobody answered in time, or nobody leads: it may be done, or be done later. */
  static final class Silent extends Refused {
    private static final long serialVersionUID = 1L;

    Silent(String message) {
      super(message);
    }
  }

  /** What a node says of its membership. */
  record Membership(String nodeID, String localNodeState, String error, boolean controlAvailable) {}

  /** A task, or a node, as far as its progress goes. */
  record Progress(Status status) {}

  /** Where it is, and what went wrong if something did. */
  record Status(String state, String err) {}

  private record Info(Membership swarm) {}

  private record Swarm(JoinTokens joinTokens) {}

  private record Listed(Named spec) {}

  private record Named(String name, Optional<Mode> mode) {}

  private record Mode(Optional<Replicated> replicated) {}

  private record Replicated(Optional<Long> replicas) {}

  Path socket() {
    return socket;
  }

  boolean answers() {
    return quick.answersPing();
  }

  Membership membership() throws Refused {
    return read("/info", Info.class).swarm();
  }

  /** Makes a swarm with this node as its first manager. */
  void init(String address) throws Refused {
    send("/swarm/init", Map.of("ListenAddr", address, "AdvertiseAddr", address));
  }

  /** Joins as what the token says. */
  void join(String address, String remote, String token) throws Refused {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("ListenAddr", address);
    body.put("AdvertiseAddr", address);
    body.put("RemoteAddrs", List.of(remote));
    body.put("JoinToken", token);
    send("/swarm/join", body);
  }

  String managerToken() throws Refused {
    return read("/swarm", Swarm.class).joinTokens().manager();
  }

  /** How many nodes may get tasks, as the leader sees it. */
  long readyNodes() throws Refused {
    return list("/nodes", Progress.class).stream()
        .filter(node -> node.status().state().equals("ready"))
        .count();
  }

  boolean hasService(String name) throws Refused {
    return service(name).isPresent();
  }

  /** How many replicas are wanted of the service; empty if it is none of that kind, or gone. */
  Optional<Long> replicasOf(String name) throws Refused {
    return service(name)
        .flatMap(Named::mode)
        .flatMap(Mode::replicated)
        .flatMap(Replicated::replicas);
  }

  private Optional<Named> service(String name) throws Refused {
    return list("/services", Listed.class).stream()
        .map(Listed::spec)
        .filter(spec -> spec.name().equals(name))
        .findFirst();
  }

  /** Creates a replicated service that runs the command. */
  void createService(String name, String image, List<String> command, int replicas) throws Refused {
    Map<String, Object> container = new LinkedHashMap<>();
    container.put("Image", image);
    container.put("Args", command);
    Map<String, Object> spec = new LinkedHashMap<>();
    spec.put("Name", name);
    spec.put("TaskTemplate", Map.of("ContainerSpec", container));
    spec.put("Mode", Map.of("Replicated", Map.of("Replicas", replicas)));
    send("/services/create", spec);
  }

  /** Removes it; its tasks end after that. */
  void removeService(String name) throws Refused {
    call("/services/" + name, quick::delete);
  }

  /** All tasks of all services; none once what was removed has ended. */
  List<Progress> tasks() throws Refused {
    return list("/tasks", Progress.class);
  }

  /** The tasks of the service that are to run. */
  List<Progress> tasksOf(String service) throws Refused {
    String filters =
        EngineJson.api()
            .toJson(Map.of("service", List.of(service), "desired-state", List.of("running")));
    return list("/tasks?filters=" + URLEncoder.encode(filters, UTF_8), Progress.class);
  }

  ClientGrant addClient(ClientRequest request) throws Refused {
    return call(Paths.CLIENTS, path -> patient.post(path, request, ClientGrant.class));
  }

  LinkGrant consoleLink(LinkRequest request) throws Refused {
    return call(Paths.CONSOLE_LINKS, path -> patient.post(path, request, LinkGrant.class));
  }

  List<SessionsCommand.Session> sessions() throws Refused {
    return list(Paths.CONSOLE_SESSIONS, SessionsCommand.Session.class);
  }

  void endSessions(String which) throws Refused {
    call(Paths.CONSOLE_SESSIONS + which, patient::delete);
  }

  List<ClientSummary> clients() throws Refused {
    return list(Paths.CLIENTS, ClientSummary.class);
  }

  void revokeClient(String name) throws Refused {
    call(Paths.CLIENTS + "/" + name, patient::delete);
  }

  private <T> T read(String path, Class<T> type) throws Refused {
    return call(path, at -> quick.get(at, type));
  }

  private <T> List<T> list(String path, Class<T> element) throws Refused {
    return call(path, at -> quick.list(at, element));
  }

  private void send(String path, Map<String, ?> body) throws Refused {
    call(path, at -> patient.post(at, body));
  }

  private <T> T call(String path, DockerClient.Call<T> call) throws Refused {
    try {
      return call.at(path);
    } catch (DockerClient.ErrorResponse e) {
      // As in Docker, these come with status 500.
      boolean electing =
          e.getMessage().contains("does not have a leader")
              || e.getMessage().contains("lost leader status");
      throw e.isUnavailable() || electing
          ? new Silent(e.getMessage())
          : new Refused(e.getMessage());
    } catch (IOException e) {
      throw new Silent("no answer on " + socket + ": " + e.getMessage());
    } catch (MalformedJsonException e) {
      throw new Refused("cannot read the answer to " + path + ": " + e.getMessage());
    }
  }
}
