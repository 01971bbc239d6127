"""A service's life through docker-py, on the manager that DOCKER_HOST names."""
import time
import unittest

import docker
from docker.types import ConfigReference, EndpointSpec, SecretReference

check = unittest.TestCase()


def soon(ask, wanted):
    end = time.monotonic() + 120
    while (got := ask()) != wanted and time.monotonic() < end:
        time.sleep(0.3)
    check.assertEqual(got, wanted)


client = docker.from_env(version="auto")
events = client.events(decode=True, filters={"type": "service", "service": "py"})

(node,) = client.nodes.list(filters={"role": "manager"})
check.assertEqual(node.id, client.info()["Swarm"]["NodeID"])
node.update({**node.attrs["Spec"], "Labels": {"speaks": "python"}})
with check.assertRaisesRegex(docker.errors.APIError, "update out of sequence"):
    node.update(node.attrs["Spec"])

network = client.networks.create("py", driver="overlay")
secret = client.secrets.create(name="py", data=b"hidden ")
config = client.configs.create(name="py", data="größer\n".encode())
service = client.services.create(
    "busybox",
    ["sh", "-c", "cat /run/secrets/py /py; exec sleep 3600"],
    name="py",
    stop_signal="SIGKILL",
    constraints=["node.labels.speaks==python"],
    networks=["py"],
    endpoint_spec=EndpointSpec(ports={8090: 80}),
    secrets=[SecretReference(secret.id, "py")],
    configs=[ConfigReference(config.id, "py")],
)


def running():
    return {task["ID"] for task in service.tasks() if task["Status"]["State"] == "running"}


soon(lambda: len(running()), 1)
soon(lambda: b"".join(service.logs(stdout=True)).decode(), "hidden größer\n")
with check.assertRaisesRegex(docker.errors.APIError, "in use"):
    secret.remove()

# docker-py sends the spec back with all defaults filled in.
first = running()
service.reload()
service.scale(2)
soon(lambda: len(running()), 2)
check.assertLess(first, running())

for made in (service, secret, config, network):
    made.remove()
    with check.assertRaises(docker.errors.NotFound):
        made.reload()

actions = list(iter(lambda: next(events)["Action"], "remove"))
check.assertEqual(actions[:2], ["create", "update"])
