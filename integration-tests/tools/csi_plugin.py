#!/usr/bin/python3
"""A CSI plugin for tests, whose storage is a directory that all hosts share. Needs python3-grpcio.

    csi_plugin.py DIR STORAGE     writes DIR for `docker plugin create NAME DIR`
    docker plugin set NAME NODE=host1 ZONE=a

Below STORAGE it keeps volumes/, attached/, staged/ and mounted/. It appends each request to
`calls`, and each breach of the specification's order to `breaches`. A file faults/METHOD.VOLUME
with the word fail, hang or nonsense makes that call do so.
"""
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import grpc  # type: ignore

STORAGE = Path("/storage")
NODE = os.environ.get("NODE", "")
Fields = dict[int, list[Any]]


def parse(data: bytes) -> Fields:
    fields: Fields = defaultdict(list)
    rest = bytearray(data)

    def varint() -> int:
        byte = rest.pop(0)
        return byte if byte < 128 else byte - 128 + (varint() << 7)

    while rest:
        tag, value = varint(), varint()
        fields[tag >> 3].append(bytes(rest.pop(0) for _ in range(value)) if tag & 7 else value)
    return fields


def field(number: int, value: int | str | bytes) -> bytes:
    def varint(n: int) -> bytes:
        return bytes([n]) if n < 128 else bytes([n & 127 | 128]) + varint(n >> 7)

    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    data = value.encode() if isinstance(value, str) else value
    return varint(number << 3 | 2) + varint(len(data)) + data


def entry(number: int, key: str, value: str) -> bytes:
    return field(number, field(1, key) + field(2, value))


def capabilities(*types: int) -> bytes:
    return b"".join(field(1, field(1, field(1, one))) for one in types)


def append(name: str, line: str) -> None:
    with open(STORAGE / name, "a") as file:
        file.write(f"{NODE} {line}\n")


def answer(method: str, request: Fields) -> bytes:
    def text(number: int) -> str:
        return b"".join(request[number]).decode()

    def mark(kind: str, node: str = NODE) -> Path:
        return STORAGE / kind / f"{text(1)}@{node}"

    def expect(holds: bool, otherwise: str) -> None:
        if not holds:
            append("breaches", f"{method} {text(1)}: {otherwise}")

    attached = set(STORAGE.glob(f"attached/{text(1)}@*"))
    match method:
        case "GetPluginCapabilities" | "ControllerGetCapabilities":
            return capabilities(1, 2)
        case "NodeGetCapabilities":
            return capabilities(1)
        case "NodeGetInfo":
            return field(1, NODE) + field(2, 16) + field(3, entry(1, "zone", os.environ["ZONE"]))
        case "CreateVolume":
            (STORAGE / "volumes" / f"id-{text(1)}").mkdir(exist_ok=True)
            size = field(1, sum(parse(b"".join(request[2]))[1]))
            places = b"".join(field(5, one) for one in parse(b"".join(request[7]))[1])
            return field(1, size + field(2, f"id-{text(1)}") + entry(3, "pool", "p") + places)
        case "DeleteVolume":
            expect(not attached, "still attached")
            shutil.rmtree(STORAGE / "volumes" / text(1), ignore_errors=True)
        case "ControllerPublishVolume":
            single = sum(parse(parse(request[3][0])[3][0])[1]) in (1, 2)
            expect(not single or attached <= {mark("attached", text(2))}, "attached elsewhere")
            mark("attached", text(2)).touch()
            return entry(1, "device", "d")
        case "ControllerUnpublishVolume":
            expect(not mark("staged", text(2)).exists(), "still staged")
            mark("attached", text(2)).unlink(missing_ok=True)
        case "NodeStageVolume":
            expect(mark("attached").exists(), "not attached")
            mark("staged").touch()
        case "NodeUnstageVolume":
            expect(not mark("mounted").exists(), "still mounted")
            mark("staged").unlink(missing_ok=True)
        case "NodePublishVolume":
            expect(mark("staged").exists(), "not staged")
            source = STORAGE / "volumes" / text(1)
            os.makedirs(text(4), exist_ok=True)
            if not source.samefile(text(4)):
                subprocess.run(["mount", "-n", "--bind", str(source), text(4)], check=True)
            mark("mounted").touch()
        case "NodeUnpublishVolume":
            if os.path.isdir(text(2)):
                subprocess.run(["umount", "-n", text(2)])
                os.rmdir(text(2))
            mark("mounted").unlink(missing_ok=True)
    return b""


class Plugin(grpc.GenericRpcHandler):
    def service(self, details: Any) -> Any:
        method = details.method.split("/")[-1]

        def call(data: bytes, context: Any) -> bytes:
            append("calls", f"{details.method[1:]} {data.hex()}")
            request = parse(data)
            volume = b"".join(request[1]).decode().removeprefix("id-")
            fault = STORAGE / "faults" / f"{method}.{volume}"
            word = fault.read_text().strip() if fault.exists() else ""
            while word == "hang" and fault.exists() and context.is_active():
                time.sleep(0.2)
            if word in ("fail", "hang"):
                context.abort(grpc.StatusCode.INTERNAL, "the storage is broken")
            return b"\xff\xff" if word == "nonsense" else answer(method, request)

        return grpc.unary_unary_rpc_method_handler(call)


def write(directory: Path, storage: Path) -> None:
    """The plugin borrows the host's /usr, so it needs no image."""
    for name in ("volumes", "attached", "staged", "mounted", "faults"):
        (storage / name).mkdir(parents=True, exist_ok=True)
    root = directory / "rootfs"
    root.mkdir(parents=True)
    for name in ("bin", "lib", "lib64"):
        (root / name).symlink_to(f"usr/{name}")
    shutil.copy(__file__, root / "plugin.py")
    binds = (("/usr", "/usr", "ro"), (str(storage), str(STORAGE), "rw"))
    config = {
        "entrypoint": ["/usr/bin/python3", "/plugin.py"],
        "env": [{"name": name, "settable": ["value"], "value": "a"} for name in ("NODE", "ZONE")],
        "interface": {
            "socket": "csi.sock",
            "types": ["docker.csicontroller/1.0", "docker.csinode/1.0"],
        },
        "linux": {"capabilities": ["CAP_SYS_ADMIN"]},
        "mounts": [
            {"source": source, "destination": target, "type": "bind", "options": ["rbind", mode]}
            for source, target, mode in binds
        ],
        "propagatedMount": "/data/published",
    }
    (directory / "config.json").write_text(json.dumps(config))


if len(sys.argv) == 3:
    write(Path(sys.argv[1]), Path(sys.argv[2]).resolve())
elif NODE:
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0))  # process 1 has no default handler
    server = grpc.server(ThreadPoolExecutor(32), handlers=[Plugin()])
    server.add_insecure_port("unix:///run/docker/plugins/csi.sock")
    server.start()
    server.wait_for_termination()
else:
    sys.exit(__doc__)
