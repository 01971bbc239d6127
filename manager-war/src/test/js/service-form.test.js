import assert from "node:assert/strict";
import { test } from "node:test";
import "./browser.js";
import { commandOf, specOf, words } from "#ui/pages/service-form.js";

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
  assert.deepEqual(specOf({ ...FORM, Port: "5353:53/udp" }).EndpointSpec.Ports, [
    { Protocol: "udp", TargetPort: 53, PublishedPort: 5353 },
  ]);
});

test("wrong input names its field", () => {
  const wrong = { Command: "'open", Port: "65536:80", Replicas: "-1", Environment: "A=1\nB" };
  for (const [field, value] of Object.entries(wrong)) {
    assert.throws(() => specOf({ ...FORM, [field]: value }), { field });
  }
});

test("the docker command quotes what a shell would read", () => {
  assert.equal(
    commandOf({ ...FORM, Environment: "A=it's", Command: "echo $X" }),
    String.raw`docker service create --name web --replicas 2 --env 'A=it'\''s' nginx echo '$X'`,
  );
});
