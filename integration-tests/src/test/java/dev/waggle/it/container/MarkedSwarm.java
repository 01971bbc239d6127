package dev.waggle.it.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.waggle.it.container.UnixHttp.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Puts a marker into every sensitive value of a swarm and provokes errors, for leak tests. */
final class MarkedSwarm {
  /** Marks values that an administrator may read back through the Docker API. */
  static final String SPEC = "zq7spec";

  /** Marks values that nobody may read back. */
  static final String NEVER = "zq7never";

  static final String IMAGE = "marked:1";

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** JSON with single quotes. {@code ~} stands for {@link #SPEC}, {@code ^} for {@link #NEVER}. */
  private static final String SERVICE =
      """
      {'Name':'%s','Labels':{'l':'~servicelabel','com.docker.stack.namespace':'failing'},
       'UpdateConfig':{'FailureAction':'%s','Monitor':60000000000},
       'TaskTemplate':{'RestartPolicy':{'Condition':'none'},%s
        'ContainerSpec':{'StopGracePeriod':1000000,'Labels':{'l':'~label'},%s}}}\
      """;

  private static final String USUAL = "'Image':'" + IMAGE + "','Env':['A=~env']";
  private static final String SLEEPS = USUAL + ",'Command':['sh','-c','sleep 900','~argument']";

  final List<String> specMarks = new ArrayList<>(List.of(SPEC));
  final List<String> neverMarks = new ArrayList<>(List.of(NEVER));

  /** The answers to the requests that were refused, by request. */
  final Map<String, String> refusals = new LinkedHashMap<>();

  private final UnixHttp api;
  private final String login;

  /** A part of the expected task error, by service. */
  private final Map<String, String> errors = new LinkedHashMap<>();

  MarkedSwarm(UnixHttp api) {
    this.api = api;
    this.login = encoded("{'username':'shop','password':'^registry'}", neverMarks);
  }

  static String marked(String text) {
    return text.replace('\'', '"').replace("~", SPEC).replace("^", NEVER);
  }

  private static String encoded(String text, List<String> marks) {
    String base64 = Base64.getEncoder().encodeToString(marked(text).getBytes(UTF_8));
    marks.add(base64);
    return base64;
  }

  /** Autolock, and services that fail in their templates, pulls, starts, mounts and checks. */
  void fail() throws IOException {
    JsonNode swarm = api.get("/swarm").json();
    ObjectNode spec = (ObjectNode) swarm.get("Spec");
    spec.putObject("EncryptionConfig").put("AutoLockManagers", true);
    ObjectNode logs = spec.putObject("TaskDefaults").putObject("LogDriver");
    logs.put("Name", "json-file").putObject("Options").put("tag", "~default");
    accepted("/swarm/update?version=" + swarm.at("/Version/Index"), spec.toString());
    specMarks.add(api.get("/swarm/unlockkey").json().get("UnlockKey").asText().substring(9));
    swarm.get("JoinTokens").forEach(it -> specMarks.add(it.asText().replaceFirst(".*-", "")));

    String password = use("Secret", "password", "^password\n", false);
    String secret = SLEEPS + ",'Secrets':[" + use("Secret", "field", "a{{.^field}}", true) + "]";
    String nested = use("Config", "nested", "~config {{secret (secret 'password')}}", true);
    // An administrator may read a health check's output.
    String printed = use("Secret", "printed", "~printed", false);
    String check = SLEEPS + ",'Secrets':[" + printed + "]" + checking("cat /run/secrets/printed");
    String start = USUAL + ",'Command':['/~command\\n~line']";
    failing("field", "", secret, "templated secret");
    failing(
        "function",
        "",
        SLEEPS + ",'Secrets':[" + use("Secret", "function", "ab{{^function}}z", true) + "]",
        "templated secret");
    failing(
        "nested",
        "",
        SLEEPS + ",'Secrets':[" + password + "],'Configs':[" + nested + "]",
        "templated config");
    // Passes validation, where the leader expands templates without service labels.
    String late = "{{if .Service.Labels}}{{.~late}}{{end}}";
    failing("env", "", SLEEPS.replace("~env", late), "expanding env");
    failing("hostname", "", SLEEPS + ",'Hostname':'" + late + "'", "expanding hostname");
    failing("option", "", volume("a", "'o':'" + late + "'"), "expanding mounts");
    failing("nul", "", SLEEPS.replace("~env", "~env{{.Task.Slot}}\\u0000~nul"), "");
    failing("pull", "", SLEEPS.replace(IMAGE, "localhost:1/shop/app:1"), "pull failed");
    failing("start", "", start, "exec");
    failing("check", "", check, "printed");
    failing("echo", "", SLEEPS + checking("echo $A"), "last output");
    failing(
        "mount",
        "",
        volume("b", "'type':'none-such','device':'~device{{.Task.Slot}}','o':'a=~option'"),
        "mount");
    failing(
        "logs",
        "'LogDriver':{'Name':'json-file','Options':{'max-size':'~log1k'}},",
        SLEEPS,
        "logging");
    deployStack();
    updated("paused", "pause", secret);
    updated("rolled", "rollback", check);
    for (Map.Entry<String, String> service : errors.entrySet()) {
      await("the error of " + service.getKey())
          .atMost(TIMEOUT)
          .untilAsserted(() ->
              assertThat(ended(service.getKey()))
                  .anySatisfy(err -> assertThat(err).contains(service.getValue())));
    }
    // The engine repeats the command with its line break.
    assertThat(ended("start").getFirst())
        .contains("command " + SPEC)
        .doesNotContainPattern("\\p{Cc}");
    for (Map.Entry<String, String> end :
        Map.of("paused", "paused", "rolled", "rollback").entrySet()) {
      await().atMost(TIMEOUT).until(() -> updateState(end.getKey()).contains(end.getValue()));
    }
  }

  /** Deploys a stack, whose revision stores the file and the variables. */
  private void deployStack() throws IOException {
    String file =
        encoded(
            "{services: {web: {image: '"
                + IMAGE
                + "', scale: 0, network_mode: host, environment: [A=~file, B=$B], secrets: [key]}}, secrets: {key: {environment: KEY}}}",
            specMarks);
    accepted(
        "/waggle/v1/stacks/deployed/deploy",
        "{'ResolveImage':'never','Variables':{'B':'~variable','KEY':'^stack'},'Files':{'compose.yaml':'"
            + file
            + "'}}");
  }

  private List<String> ended(String service) throws IOException {
    List<String> found = new ArrayList<>();
    for (JsonNode status : statuses(service)) {
      if (status.get("State").asText().matches("failed|rejected")) {
        found.add(status.path("Err").asText());
      }
    }
    return found;
  }

  private List<JsonNode> statuses(String service) throws IOException {
    return api.get("/tasks?filters=%7B%22service%22:%5B%22" + service + "%22%5D%7D")
        .json()
        .findValues("Status");
  }

  private String updateState(String service) throws IOException {
    return api.get("/services/" + service).json().at("/UpdateStatus/State").asText();
  }

  private static String checking(String command) {
    return ",'Healthcheck':{'Interval':200000000,'Retries':1,'Test':['CMD-SHELL','%s; exit 1']}"
        .formatted(command);
  }

  private static String volume(String name, String options) {
    return SLEEPS
        + ",'Mounts':[{'Type':'volume','Source':'volume-%s','Target':'/v','VolumeOptions':{'Labels':{'l':'~volume'},'DriverConfig':{'Name':'local','Options':{%s}}}}]"
            .formatted(name, options);
  }

  /** Creates a secret or config, and returns a service's reference to it. */
  private String use(String kind, String name, String text, boolean templated) throws IOException {
    boolean secret = kind.equals("Secret");
    String spec =
        "{'Name':'%s','Data':'%s'%s}"
            .formatted(
                name,
                encoded(text, secret ? neverMarks : specMarks),
                templated ? ",'Templating':{'Name':'golang'}" : "");
    String id = accepted(secret ? "/secrets/create" : "/configs/create", spec).get("ID").asText();
    return "{'%1$sID':'%2$s','%1$sName':'%3$s','File':{'Name':'%3$s','UID':'0','GID':'0','Mode':292}}"
        .formatted(kind, id, name);
  }

  private void failing(String name, String task, String container, String error)
      throws IOException {
    accepted("/services/create", SERVICE.formatted(name, "pause", task, container));
    errors.put(name, error);
  }

  private void updated(String name, String action, String container) throws IOException {
    accepted("/services/create", SERVICE.formatted(name, action, "", SLEEPS));
    await().atMost(TIMEOUT).until(() -> statuses(name).toString().contains("\"running\""));
    JsonNode version = api.get("/services/" + name).json().at("/Version/Index");
    accepted(
        "/services/" + name + "/update?version=" + version,
        SERVICE.formatted(name, action, "", container));
  }

  private JsonNode accepted(String path, String json) throws IOException {
    Answer answer = send(path, json, login);
    assertThat(answer.status()).as("%s: %s", json, answer.body()).isBetween(200, 201);
    return answer.json();
  }

  private Answer send(String path, String json, String auth) throws IOException {
    String body = marked(json);
    return api.raw(
        "POST %s HTTP/1.1\r\nHost: docker\r\nConnection: close\r\nX-Registry-Auth: %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(path, auth, body.length(), body));
  }

  /** Sends a request, asserts that it is refused, and saves the response. */
  void refused(String path, String json) throws IOException {
    Answer answer = send(path, json, login);
    assertThat(answer.status()).as("%s %s: %s", path, json, answer.body()).isGreaterThan(399);
    refusals.put(path + " " + json, answer.body());
  }

  /** Sends values that are malformed, of the wrong type, unsupported or just wrong. */
  void refuse(String ownAddress) throws IOException {
    for (String data : List.of("'^base64!'", "^bare", "['^list']", "'^open", "{'^key':1}")) {
      refused("/secrets/create", "{'Name':'bad','Data':" + data + "}");
      refused("/waggle/v1/secrets/password/replace", "{'Data':" + data + "}");
      String request = "{'Method':'POST','Path':'/secrets/create','Body':{'Name':'bad','Data':";
      refused("/waggle/v1/apply", "{'Requests':[" + request + data + "}}]}");
      refused("/waggle/v1/plan", "{'Requests':[" + request + data + "}}]}");
    }
    refused("/secrets/create", "{'Name':'a b','Data':'" + encoded("^name", neverMarks) + "'}");
    refused("/configs/create", "{'Name':'bad','Data':'~base64!'}");
    for (String container :
        List.of(
            SLEEPS.replace("~env", "{{~template}}"),
            SLEEPS + ",'Args':'~type'",
            SLEEPS + ",'Privileges':{'CredentialSpec':{'File':'~file','Registry':'~registry'}}")) {
      refused("/services/create", SERVICE.formatted("bad", "pause", "", container));
    }
    String swarm = "/swarm/update?version=" + api.get("/swarm").json().at("/Version/Index");
    String cas = "{'Name':'default','CAConfig':{%s}}";
    refused(swarm, cas.formatted("'SigningCACert':'^cert','SigningCAKey':'^signing'"));
    refused(swarm, cas.formatted("'SigningCAKey':'^signing'"));
    refused(
        swarm,
        cas.formatted(
            "'ExternalCAs':[{'Protocol':'cfssl','URL':'https://a:^url@%s','Options':{'k':'^ca'}}]"
                .formatted(ownAddress)));
    refused("/swarm/unlock", "{'UnlockKey':'SWMKEY-1-^unlock'}");
    refused("/waggle/v1/join", "{'Token':'SWMTKN-1-^digest-^token','CertificateRequest':''}");
    refused("/waggle/v1/backup", "{'Passphrase':['^passphrase']}");
    refused("/waggle/v1/local/restore", "{'Passphrase':'^passphrase'}");
    refused("/waggle/v1/console/session", "{'Code':'^code'}");
    assertThat(send("/waggle/v1/backup", "{'Passphrase':'^passphrase ^'}", "").status())
        .isEqualTo(200);
    String pull = SERVICE.formatted("login", "pause", "", "'Image':'localhost:1/shop/app:2'");
    refusals.put("a malformed login", send("/services/create", pull, NEVER + "!").body());
  }
}
