#!/usr/bin/env python3
"""A mock of Hetzner Cloud's API for one floating address, written from the API's reference.

It routes the address to its holder in the network namespace in which it runs: start it where the
clients are, as with `hosts outside`. It prints "listening", and then each POST and each new route.
The endpoint is http://HOST:PORT/v1.
"""

import argparse
import json
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, urlsplit

FAULTS = """what the next requests to assign meet, with commas: STATUS:CODE is that error, `html` a
gateway's page, `lost` drops the answer, `failed` fails the action, and `taken` is a lock after
which the last server has the address"""

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("listen", metavar="HOST:PORT")
parser.add_argument("token")
parser.add_argument("address")
parser.add_argument("servers", metavar="NAME=IP", nargs="+")
parser.add_argument("--holder", metavar="NAME", help="who has the address at first")
parser.add_argument("--seconds", type=float, default=0.5, help="how long an action runs")
parser.add_argument("--unassign-first", action="store_true", help="refuse an assigned address")
parser.add_argument("--faults", default="", help=FAULTS)
options = parser.parse_args()

Answer = tuple[int, Any]
PATH = "/v1/floating_ips/4711"
servers = dict(enumerate((server.split("=") for server in options.servers), 41))
holder = next((key for key, (name, _) in servers.items() if name == options.holder), None)
address = {"id": 4711, "ip": options.address, "type": "ipv4", "blocked": False, "server": holder}
faults = [fault for fault in options.faults.split(",") if fault]
actions: list[dict[str, Any]] = []
lock = threading.Lock()


def error(status: int, code: str) -> Answer:
    return status, {"error": {"code": code, "message": code.replace("_", " "), "details": None}}


def running() -> list[dict[str, Any]]:
    return [action for action in actions if action["status"] == "running"]


def start(server: int | None, fails: bool = False) -> Answer:
    action: dict[str, Any] = {"id": len(actions) + 1, "status": "running", "error": None}
    actions.append(action)
    if not fails:
        address["server"] = server  # before the route: only the action tells when that is there

    def end() -> None:
        with lock:
            if fails:
                action.update(error(0, "action_failed")[1], status="error")
                return
            route = ["via", servers[server][1]] if server else []
            kind = [] if server else ["blackhole"]
            subprocess.run(["ip", "route", "replace", *kind, options.address, *route], check=True)
            print("routed to", servers[server][0] if server else "nobody", flush=True)
            action["status"] = "success"

    threading.Timer(options.seconds, end).start()
    return 201, {"action": action}


def get(path: str, query: dict[str, str]) -> Answer:
    if path == "/v1/servers":
        named = [{"id": key, "name": name} for key, (name, _) in servers.items()]
        return 200, {"servers": [server for server in named if server["name"] == query["name"]]}
    if path == "/v1/floating_ips":  # the address is on the second page
        first = query.get("page", "1") == "1"
        listed = {**address, "id": 1, "ip": "2001:db8::/64", "type": "ipv6"} if first else address
        pagination = {"next_page": 2 if first else None}
        return 200, {"floating_ips": [listed], "meta": {"pagination": pagination}}
    if path == PATH:
        return 200, {"floating_ip": address}
    if path == f"{PATH}/actions":
        return 200, {"actions": running() if query.get("status") == "running" else actions}
    for action in actions:
        if path == f"/v1/actions/{action['id']}":
            return 200, {"action": action}
    return error(404, "not_found")


def post(path: str, body: dict[str, Any]) -> Answer | None:
    print("POST", path.rpartition("/")[2], flush=True)
    if running():
        return error(423, "locked")
    if path == f"{PATH}/actions/unassign":
        return start(None)
    if path != f"{PATH}/actions/assign" or body.get("server") not in servers:
        return error(404, "not_found")
    if options.unassign_first and address["server"]:
        return error(422, "floating_ip_assigned")
    fault = faults.pop(0) if faults else ""
    if fault == "html":
        return 502, "<h1>Bad Gateway</h1>"
    if fault == "taken":
        address["server"] = max(servers)
        return error(423, "locked")
    if ":" in fault:
        return error(int(fault[:3]), fault[4:])
    answer = start(body["server"], fails=fault == "failed")
    return None if fault == "lost" else answer


class Api(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        url = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with lock:
            answer: Answer | None
            if self.headers.get("Authorization") != f"Bearer {options.token}":
                answer = error(401, "unauthorized")
            elif self.command == "GET":
                answer = get(url.path, dict(parse_qsl(url.query)))
            else:
                answer = post(url.path, json.loads(body or "{}"))
            if answer:
                status, content = answer
                self.send_response(status)
                self.end_headers()
                text = content if isinstance(content, str) else json.dumps(content)
                self.wfile.write(text.encode())

    do_POST = do_GET

    def log_message(self, format: str, *args: Any) -> None:
        pass


host, _, port = options.listen.rpartition(":")
with ThreadingHTTPServer((host, int(port)), Api) as listener:
    print("listening", flush=True)
    listener.serve_forever()
