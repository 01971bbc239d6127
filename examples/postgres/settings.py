"""Brings changes of patroni.yml into etcd. Patroni itself does that only for a new cluster.

A record of the values taken from the file tells its changes from those of patronictl edit-config,
which are never undone. With --strict, a change that cannot take effect refuses the whole file,
unless a member has started without that change before: a restart has no other file to return to.
"""

import base64
import json
import subprocess
import sys
import tempfile
import urllib.request
from pathlib import Path
from typing import Any

import yaml

Settings = dict[tuple[str, ...], Any]
REFUSED, TRY_AGAIN = 3, 4
PARAMETERS = ("postgresql", "parameters")
# A cluster without a record was made by a recipe with these values.
UNRECORDED = """
{ttl: 20, loop_wait: 2, retry_timeout: 9, primary_start_timeout: 30,
 synchronous_mode: quorum, synchronous_mode_strict: true,
 postgresql: {use_pg_rewind: true, use_slots: false, parameters: {wal_keep_size: 1GB,
  unix_socket_directories: /var/run/postgresql, wal_receiver_timeout: 10s, wal_sender_timeout: 10s,
  tcp_keepalives_idle: 10, tcp_keepalives_interval: 3, tcp_keepalives_count: 3}}}
"""


def flat(tree: dict[str, Any], above: tuple[str, ...] = ()) -> Settings:
    settings: Settings = {}
    for name, value in tree.items():
        if isinstance(value, dict):
            settings |= flat(value, (*above, name))
        elif value is not None:
            settings[(*above, name)] = value
    return settings


def nested(settings: Settings) -> dict[str, Any]:
    tree: dict[str, Any] = {}
    for path, value in settings.items():
        branch = tree
        for name in path[:-1]:
            branch = branch.setdefault(name, {})
        branch[path[-1]] = value
    return tree


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def etcd(verb: str, **request: Any) -> Any:
    url = f"http://127.0.0.1:2379/v3/kv/{verb}"
    try:
        with urllib.request.urlopen(url, json.dumps(request).encode(), 10) as answer:
            return json.load(answer)
    except OSError:
        sys.exit(TRY_AGAIN)


def read(key: str) -> tuple[Settings, str]:
    """Returns the settings and their revision, which is 0 for a missing key."""
    for found in etcd("range", key=encode(key)).get("kvs", []):
        return flat(json.loads(base64.b64decode(found["value"]))), found["mod_revision"]
    return {}, "0"


def put(key: str, settings: Settings) -> dict[str, Any]:
    return {"request_put": {"key": encode(key), "value": encode(json.dumps(nested(settings)))}}


def fault(name: str, value: Any) -> str:
    """Asks PostgreSQL. Patroni would drop a wrong parameter, and start without it."""
    with tempfile.TemporaryDirectory() as empty:
        command = ["postgres", "-D", empty, "--config-file=/dev/null", "-C", "port"]
        result = subprocess.run([*command, "-c", f"{name}={value}"], capture_output=True, text=True)
    return result.stderr.strip() if result.returncode else ""


def merge(wanted: Settings, before: Settings, live: Settings) -> tuple[Settings, Settings]:
    """Returns the cluster's new settings, and why changes are left out."""
    merged, problems = dict(live), {}
    for path in sorted(wanted.keys() | before.keys()):
        name, new, old, now = ".".join(path), wanted.get(path), before.get(path), live.get(path)
        edited = now is not None and str(now) != str(old)
        if str(new) == str(now) or (now is None and str(new) == str(old)):
            continue
        if str(new) == str(old) or (new is None and edited):
            print(f"patronictl edit-config has set {name} otherwise than patroni.yml. That stays.")
        elif new is None:
            del merged[path]
        elif edited:
            problems[path] = (
                f"patroni.yml changes {name}, but patronictl edit-config has set another value."
                " Give both the same, and deploy again:"
                f" waggle stack exec pg patronictl edit-config --force -s {name}=VALUE"
            )
        elif path[:-1] == PARAMETERS and (why := fault(path[-1], new)):
            problems[path] = f"PostgreSQL refuses {path[-1]}, so correct it in patroni.yml: {why}"
        else:
            merged[path] = new
    return merged, problems


def main() -> None:
    settings: Settings = {}
    for source in sorted(Path(__file__).parent.glob("*.yml")):  # as Patroni merges them
        settings |= flat(yaml.safe_load(source.read_text()))
    file = nested(settings)
    # Patroni takes max_connections and its like only from etcd, wherever the file has them.
    wanted = flat(file["bootstrap"]["dcs"])
    wanted |= flat(file["postgresql"].get("parameters") or {}, PARAMETERS)
    config, record = f"/service/{file['scope']}/config", f"/recipe/{file['scope']}/settings"
    live, revision = read(config)
    before = (read(record)[0] or flat(yaml.safe_load(UNRECORDED))) if live else {}
    excuses = f"/recipe/{file['scope']}/left-out"
    excused = read(excuses)[0]

    merged, problems = merge(wanted, before, live)
    for problem in problems.values():
        print(problem)
    left_out = {path: wanted[path] for path in problems}
    is_news = any(excused.get(path) != value for path, value in left_out.items())
    if is_news and "--strict" in sys.argv:
        sys.exit(REFUSED)
    taken = {path: value for path, value in wanted.items() if path not in problems}
    taken |= {path: value for path, value in before.items() if path in problems}
    if taken == before and not is_news:
        return
    unchanged = {"key": encode(config), "target": "MOD", "mod_revision": revision}
    puts = [put(config, merged), put(record, taken), put(excuses, excused | left_out)]
    if not etcd("txn", compare=[unchanged], success=puts).get("succeeded"):
        sys.exit(TRY_AGAIN)
    changed = sorted(
        path[-1] for path in merged.keys() | live.keys() if merged.get(path) != live.get(path)
    )
    if changed:
        print(f"The cluster takes from patroni.yml: {', '.join(changed)}.")


if __name__ == "__main__":
    main()
