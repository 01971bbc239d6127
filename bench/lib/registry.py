"""A read-only image registry with slow layers. `registry.py DIRECTORY` serves one on loopback."""

import contextlib
import gzip
import hashlib
import io
import json
import os
import sys
import tarfile
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from machines import Hosts

# An engine asks for no TLS on loopback. So each host runs a server, all on one directory.
ADDRESS = ("127.0.0.1", 5000)
REPOSITORY = "%s:%d/app" % ADDRESS
MANIFEST = "application/vnd.oci.image.manifest.v1+json"


class Registry:
    """Its images have one base layer, and a layer of their own with the file /version."""

    def __init__(self, directory: Path, base: bytes, architecture: str) -> None:
        self.directory = directory
        self.base = base
        self.architecture = architecture

    def serve(self, hosts: Hosts, host: int) -> None:
        hosts.start(host, [sys.executable, "-B", __file__, str(self.directory)], None, os.devnull)

    def push(self, tag: str, pull_seconds: float, settings: dict[str, Any]) -> str:
        """Returns the image's name."""
        tars = [self.base, version_layer(tag)]
        layers = [self.store("layer.v1.tar+gzip", gzip.compress(t, 1, mtime=0)) for t in tars]
        (self.directory / f"{layers[-1]['digest']}.seconds").write_text(str(pull_seconds))
        config = {
            "architecture": self.architecture,
            "os": "linux",
            "config": settings,
            "rootfs": {"type": "layers", "diff_ids": [digest(tar) for tar in tars]},
        }
        manifest = {
            "schemaVersion": 2,
            "mediaType": MANIFEST,
            "config": self.store("config.v1+json", json.dumps(config).encode()),
            "layers": layers,
        }
        content = json.dumps(manifest).encode()
        for name in (digest(content), tag):
            (self.directory / name).write_bytes(content)
        return f"{REPOSITORY}:{tag}"

    def store(self, kind: str, content: bytes) -> dict[str, Any]:
        (self.directory / digest(content)).write_bytes(content)
        return {
            "mediaType": "application/vnd.oci.image." + kind,
            "digest": digest(content),
            "size": len(content),
        }


def digest(content: bytes) -> str:
    return "sha256:" + hashlib.sha256(content).hexdigest()


def version_layer(tag: str) -> bytes:
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w") as tar:
        entry = tarfile.TarInfo("version")
        entry.size = len(tag)
        tar.addfile(entry, io.BytesIO(tag.encode()))
    return layer.getvalue()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        file = Path(self.path.rpartition("/")[2])
        if self.path == "/v2/":
            self.answer(200, "application/json", b"{}")
        elif not file.is_file():
            error = {"code": "MANIFEST_UNKNOWN", "message": "manifest unknown"}
            self.answer(404, "application/json", json.dumps({"errors": [error]}).encode())
        else:
            kind = MANIFEST if "/manifests/" in self.path else "application/octet-stream"
            delay = Path(f"{file}.seconds")
            seconds = float(delay.read_text()) if delay.exists() else 0
            self.answer(200, kind, file.read_bytes(), seconds)

    do_HEAD = do_GET

    def answer(self, status: int, kind: str, content: bytes, seconds: float = 0) -> None:
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(content)))
        self.send_header("Docker-Content-Digest", digest(content))
        self.end_headers()
        if self.command == "GET":
            time.sleep(seconds)
            with contextlib.suppress(ConnectionError):  # the pull was cancelled
                self.wfile.write(content)


if __name__ == "__main__":
    os.chdir(sys.argv[1])
    ThreadingHTTPServer(ADDRESS, Handler).serve_forever()
