import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.js";
import { commandOf, edited, fieldOf, fieldsOf, specOf, words } from "#ui/pages/service-form.js";
import { parseExactly } from "#ui/pages/spec-text.js";

const FORM = { Name: "web", Image: "nginx", Replicas: "2" };

test("a command is split as a shell splits it", () => {
  assert.deepEqual(words(String.raw`sh 'a  b' "c \"d\" \n" e\ f '' $X`), [
    "sh",
    "a  b",
    'c "d" \\n',
    "e f",
    "",
    "$X",
  ]);
});

test("the published port comes before the container's", () => {
  assert.deepEqual(specOf({ ...FORM, Ports: "5353:53/udp" }).EndpointSpec.Ports, [
    { Protocol: "udp", TargetPort: 53, PublishedPort: 5353, PublishMode: "ingress" },
  ]);
});

test("wrong input names its field", () => {
  const wrong = {
    Command: ["'open"],
    Replicas: ["-1"],
    Ports: ["65536:80", "0", "80:80/icmp", "80 hots", "127.0.0.1:80:80"],
    Environment: ["A=1\nB", "=1", '"A=open', "A=1\nA=2", "export A=1"],
    Labels: ["a", "a=1\na=2"],
    Constraints: ["node.role=worker", "==a"],
    CpuLimit: ["-1", "0,5", "1e3", "0.0001", "1.2.3", "500m", "9".repeat(20)],
    MemoryReservation: ["512", "M", "-1G", "1,5G", "9999999T"],
  };
  for (const [field, values] of Object.entries(wrong)) {
    for (const value of values) assert.throws(() => specOf({ ...FORM, [field]: value }), { field });
  }
  assert.throws(() => specOf({ ...FORM, Ports: "80\n\nx" }), /Line 3/);
});

test("a manager's refusal finds its field", () => {
  assert.equal(fieldOf("port '80' is already in use by service 'network'"), "Ports");
  assert.equal(fieldOf("value 'network!' is invalid"), "Constraints");
  assert.equal(fieldOf("invalid label dev.waggle.run: --network"), "Labels");
});

test("the docker command quotes what a shell would read", () => {
  assert.equal(
    commandOf({ ...FORM, Environment: "A=it's", Command: "echo $X" }),
    String.raw`docker service create --name web --replicas 2 --env 'A=it'\''s' nginx echo '$X'`,
  );
});

test("the docker command has the shared fields in docker's syntax", () => {
  assert.equal(
    commandOf({ ...FORM, Labels: "a=b", MemoryLimit: "1.5 GiB", Ports: "81:80\n53:53/udp host" }),
    "docker service create --name web --replicas 2 --label a=b --limit-memory 1536M --publish 81:80 --publish published=53,target=53,protocol=udp,mode=host nginx",
  );
});

/** What a form could easily spoil. @returns {Record<string, any>} */
const odd = () => ({
  Labels: { "com.docker.stack.namespace": "shop", "a=b c": "1\n2", constructor: "" },
  TaskTemplate: {
    ContainerSpec: {
      Image: "web:1@sha256:abc",
      Env: ["A=1", "PEM=a\r\nb\n", "BARE", "", " S=x ", 'Q="\\n"', '"=', "D=1", "D=2", "R=\u202e"],
      Privileges: { CredentialSpec: null },
    },
    Resources: {
      Limits: { NanoCPUs: 333333333, MemoryBytes: 100000001, Pids: 9 },
      Reservations: { GenericResources: [{ DiscreteResourceSpec: { Kind: "gpu", Value: 1 } }] },
    },
    Placement: { Constraints: ["node.role == worker "], MaxReplicas: 2 },
  },
  EndpointSpec: {
    Mode: "dnsrr",
    Ports: [
      { Name: "my dns", Protocol: "udp", TargetPort: 53, PublishedPort: 54, PublishMode: "host" },
      { Protocol: "tcp", TargetPort: 80, PublishMode: "host", Unknown: 1 },
    ],
  },
});

/** The form of that spec, with each text changed. @param {(text: string) => string} change @param {Record<string, any>} spec */
const typed = (change, spec = odd()) =>
  Object.fromEntries(fieldsOf(spec).map(({ name, value }) => [name, change(String(value))]));

test("a form with nothing new changes nothing", () => {
  for (const spec of [odd(), { TaskTemplate: { ContainerSpec: { Image: "web" } } }]) {
    assert.deepEqual(edited(spec, typed(String, spec)), spec);
    assert.deepEqual(
      edited(
        spec,
        typed((text) => ` ${text}\n`, spec),
      ),
      spec,
    );
  }
  assert.equal(/[\r\u202e]|com\.docker/.test(Object.values(typed(String)).join()), false);
});

test("an edit changes what was typed and nothing beside it", () => {
  const values = typed((text) =>
    text.replace("\\nb", "\\nc").replace("54:", "55:").replace("constructor=", "new=1"),
  );
  const wanted = odd();
  wanted.TaskTemplate.ContainerSpec.Env[1] = "PEM=a\r\nc\n";
  wanted.EndpointSpec.Ports[0].PublishedPort = 55;
  wanted.Labels = { "com.docker.stack.namespace": "shop", "a=b c": "1\n2", new: "1" };
  wanted.TaskTemplate.Resources.Limits.NanoCPUs = undefined;
  wanted.TaskTemplate.Resources.Reservations.MemoryBytes = 64 << 20;
  assert.deepEqual(edited(odd(), { ...values, CpuLimit: "", MemoryReservation: "64m" }), wanted);
});

test("what others changed meanwhile stays, also in the same field", () => {
  const spec = (/** @type {Record<string, string>} */ values) => specOf({ ...FORM, ...values });
  const base = spec({ Environment: "A=1\nB=1\nC=1", Ports: "80" });
  const theirs = { Environment: "A=1\nB=2", Ports: "81:80", Labels: "x=1", CpuLimit: "1" };
  assert.deepEqual(
    edited(base, { Environment: "B=1\nC=1\nD=1", Ports: "80\n90", Labels: "y=1" }, spec(theirs)),
    spec({ ...theirs, Environment: "B=2\nD=1", Ports: "81:80\n90", Labels: "x=1\ny=1" }),
  );
  const clashing = { Environment: "B=3", Ports: "82:80", Labels: "x=2", CpuLimit: "2" };
  for (const [field, value] of Object.entries(clashing)) {
    assert.throws(() => edited(base, { [field]: value }, spec(theirs)), {
      field,
      message: /^Somebody/,
    });
  }
});

test("a 64-bit number is never rounded", () => {
  const json = '{"Hard":9223372036854775807}';
  if ("rawJSON" in JSON) assert.equal(JSON.stringify(parseExactly(json)), json);
  else assert.throws(() => parseExactly(json), /would round Hard/);
});

test("the image label of a stack follows the image", () => {
  const spec = { ...specOf(FORM), Labels: { "com.docker.stack.image": "nginx:1" } };
  assert.deepEqual(edited(spec, {}), spec);
  assert.equal(edited(spec, { Image: "nginx:2" }).Labels["com.docker.stack.image"], "nginx:2");
});
