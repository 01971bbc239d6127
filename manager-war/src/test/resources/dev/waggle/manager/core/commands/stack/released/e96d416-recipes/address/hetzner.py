"""Routes a floating IPv4 address of Hetzner Cloud to this machine, and exits with 0 once it is.

Written against the API's reference (docs.hetzner.cloud), and tested only on a mock.
"""

import json
import os
import re
import subprocess
import sys
import time
from http.client import HTTPException
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import Request, urlopen

ADDRESS = os.environ["ADDRESS"]
SERVER = os.environ["SERVER"]
ENDPOINT = os.environ["HCLOUD_ENDPOINT"].rstrip("/")
TOKEN = Path(os.environ["HCLOUD_TOKEN_FILE"]).read_text(errors="replace").strip()
# A task that is cut off from the swarm must not try for ever. Any other is started again.
DEADLINE = time.monotonic() + 120

NEW_TOKEN = "Set HCLOUD_TOKEN to a Read & Write token of the servers' project, and deploy again."
ADVICE = {"unauthorized": NEW_TOKEN, "forbidden": NEW_TOKEN, "token_readonly": NEW_TOKEN}
TRANSIENT = {"conflict", "locked", "maintenance", "rate_limit_exceeded", "resource_unavailable"}


class Transient(Exception):
    """A failure that can heal."""


class Refused(Exception):
    """A failure that a repeated request would meet again."""

    def __init__(self, message: str, code: str = "") -> None:
        super().__init__(message)
        self.code = code


def describe(error: dict[str, Any]) -> str:
    return f"{error.get('code')} {error.get('message')!r}".replace(TOKEN, "TOKEN")


def api(path: str, body: dict[str, Any] | None = None) -> Any:
    """Sends a GET, or a POST if there is a body."""
    data = None if body is None else json.dumps(body).encode()
    request = Request(ENDPOINT + path, data, {"Content-Type": "application/json"})
    request.add_unredirected_header("Authorization", f"Bearer {TOKEN}")
    try:
        try:
            with urlopen(request, timeout=5) as answer:
                return json.load(answer)
        except HTTPError as answer:
            status, error = answer.code, json.load(answer)["error"]
    except (OSError, HTTPException, ValueError, KeyError) as failure:
        raise Transient(f"No usable answer from {ENDPOINT}: {failure}.") from None
    code = error.get("code")
    message = f"Hetzner answers {path} with {status} {describe(error)}."
    if status >= 500 or code in TRANSIENT:
        raise Transient(message)
    advice = ADVICE.get(code, "Look at the address and the server in Hetzner's console.")
    raise Refused(f"{message} {advice}", code)


def pause(seconds: float) -> None:
    if time.monotonic() + seconds > DEADLINE:
        raise Refused(f"{ADDRESS} is not claimed after two minutes. See status.hetzner.com.")
    time.sleep(seconds)


def await_end(action: dict[str, Any]) -> None:
    while action["status"] == "running":
        pause(1)
        action = api(f"/actions/{action['id']}")["action"]
    if action["status"] != "success":
        raise Transient(f"Hetzner's action has failed: {describe(action['error'])}.")


def find_server() -> int:
    for server in api(f"/servers?name={quote(SERVER)}")["servers"]:
        if server["name"] == SERVER:
            return server["id"]
    raise Refused(f"The project has no server {SERVER!r}. Name each server as its node is named.")


def find_address() -> dict[str, Any]:
    page = 1
    while page:
        answer = api(f"/floating_ips?per_page=50&page={page}")
        for address in answer["floating_ips"]:
            if address["ip"] == ADDRESS and address["type"] == "ipv4":
                return address
        page = answer["meta"]["pagination"]["next_page"]
    raise Refused(f"The project has no floating IPv4 address {ADDRESS!r}. Correct ADDRESS.")


def configure() -> None:
    """Makes the machine accept packets for the address. On lo it is never announced."""
    if subprocess.run(["ip", "address", "replace", f"{ADDRESS}/32", "dev", "lo"]).returncode:
        raise Refused("Cannot add the address to this machine. The task needs NET_ADMIN.")


class Claim:
    def __init__(self) -> None:
        self.holders: set[int | None] = set()  # from whom this task may take the address

    def attempt(self) -> None:
        server = find_server()
        path = f"/floating_ips/{find_address()['id']}"
        # A request whose answer was lost may have started an action, and so may an earlier task.
        for action in api(f"{path}/actions?status=running")["actions"]:
            await_end(action)
        address = api(path)["floating_ip"]
        if address["blocked"]:
            raise Refused(f"Hetzner has blocked {ADDRESS}. Ask its support.")
        self.holders = self.holders or {address["server"], server, None}
        if address["server"] not in self.holders:
            raise Refused(f"Another machine has claimed {ADDRESS} meanwhile. This task yields.")
        configure()
        if address["server"] != server:
            assign(path, server)


def assign(path: str, server: int) -> None:
    try:
        await_end(api(f"{path}/actions/assign", {"server": server})["action"])
    except Refused as refusal:
        if refusal.code != "floating_ip_assigned":
            raise
        # Only if the API demands it: the address leads nowhere until the next attempt.
        await_end(api(f"{path}/actions/unassign", {})["action"])
        raise Transient(f"{ADDRESS} had to be unassigned first.") from None


def main() -> None:
    # Python would print a header that it cannot send.
    if not re.fullmatch(r"[!-~]+", TOKEN):
        raise Refused(f"The token is empty, or has characters that no token has. {NEW_TOKEN}")
    claim, delay = Claim(), 0.5
    while True:
        try:
            claim.attempt()
            print(f"{ADDRESS} leads to {SERVER}.")
            return
        except Transient as failure:
            print(failure, "Trying again.", file=sys.stderr)
            pause(delay)
            delay = min(2 * delay, 8)  # a project has 3,600 requests an hour


try:
    main()
except Refused as refusal:
    sys.exit(str(refusal))
