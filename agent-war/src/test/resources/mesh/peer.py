"""Answers "NAME sees ADDRESS" on port 80, by TCP and UDP, and does one command for each line of its input."""
import errno
import select
import socket
import struct
import sys
import threading
import time

KINDS = {"tcp": socket.SOCK_STREAM, "udp": socket.SOCK_DGRAM}
TYPES = {"A": 1, "PTR": 12, "MX": 15, "TXT": 16, "AAAA": 28}
CODES = {0: "NOERROR", 2: "SERVFAIL", 3: "NXDOMAIN", 5: "REFUSED"}
FAMILIES = {"A": socket.AF_INET, "AAAA": socket.AF_INET6}
NO_FRAGMENTS = {socket.AF_INET: (0, 10, 2), socket.AF_INET6: (41, 23, 2)}  # MTU_DISCOVER: PMTUDISC_DO
PATIENCE = 2.5
WATCH_PORT = 5300
kept = {}


def beside(work, *arguments):
    def quietly():
        try:
            work(*arguments)
        except OSError:
            pass  # the client went away

    threading.Thread(target=quietly, daemon=True).start()


def greeting(client, line):
    return f"{sys.argv[1]} sees {client[0]}".encode() + line


def serve(port, address=""):
    def talk(connection, client):
        for line in connection.makefile("rb"):
            connection.sendall(greeting(client, line))

    def accept():
        while True:
            beside(talk, *tcp.accept())

    def echo():
        while True:
            line, client = udp.recvfrom(2000)
            udp.sendto(line if len(line) > 100 else greeting(client, line), client)

    family = socket.AF_INET6 if ":" in address else socket.AF_INET
    tcp = socket.create_server((address, int(port)), family=family)
    udp = socket.socket(family, socket.SOCK_DGRAM)
    if family == socket.AF_INET6:
        udp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
    udp.bind((address, int(port)))
    beside(accept)
    beside(echo)


def connect(protocol, address, port, source="", source_port=0):
    connection = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, KINDS[protocol])
    connection.settimeout(PATIENCE)
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    connection.bind((source, int(source_port)))
    connection.connect((address, int(port)))
    return connection


def keep(name, *where):
    kept[name] = connect(*where)
    return again(name)


def bound(device: str, address: str, port: str) -> str:
    """Connects through a device, whatever the routes say."""
    with socket.socket() as connection:
        connection.settimeout(PATIENCE)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, device.encode())
        connection.connect((address, int(port)))
    return "connected"


def send(address: str, port: str, data: str, source: str = "") -> str:
    """Sends one datagram, given in hexadecimal."""
    with connect("udp", address, port, source) as connection:
        connection.send(bytes.fromhex(data))
    return "sent"


def whole(address: str, port: str, size: str) -> int:
    """Sends a large datagram that must not be split, as QUIC does. Returns the size of its echo."""
    with connect("udp", address, port) as connection:
        connection.setsockopt(*NO_FRAGMENTS[connection.family])
        connection.send(bytes(int(size)))
        return len(connection.recv(2000))


def again(name, size=0):
    kept[name].sendall(b" " * int(size) + b"\n")
    return kept[name].makefile().readline().strip()


def keepalive(name: str) -> str:
    """Turns keepalive on with the kernel's timers, as libpq does."""
    kept[name].setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    return "on"


def listen(name: str) -> str:
    """Awaits an answer, and sends nothing. The kernel's ETIMEDOUT is an error, and not silence."""
    select.select([kept[name]], [], [], PATIENCE)
    return errno.errorcode.get(kept[name].getsockopt(socket.SOL_SOCKET, socket.SO_ERROR), "silence")


def dotted(data):
    label, rest = data[1:1 + data[0]].decode(), data[1 + data[0]:]
    return label + "." + dotted(rest) if rest and rest[0] else label


def dig(server, name, kind, protocol="udp", source_port=0):
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    question = struct.pack("!6H", 1, 0x100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, TYPES[kind], 1)
    length = struct.pack("!H", len(question)) if protocol == "tcp" else b""
    with connect(protocol, server, 53, "", source_port) as connection:
        connection.sendall(length + question)
        answer = connection.recv(4096)[len(length):]
    said, rest = [CODES[answer[3] & 15]], answer[len(question):]
    for _ in range(answer[7]):
        data, rest = rest[12:12 + rest[11]], rest[12 + rest[11]:]
        said.append(socket.inet_ntop(FAMILIES[kind], data) if kind in FAMILIES else dotted(data))
    return " ".join(said)


def watch(*query: str) -> None:
    """Repeats a DNS query until `watched`. From a port of its own: conntrack ties each port to a resolver."""
    answers = kept["watch"] = {dig(*query, source_port=WATCH_PORT)}

    def repeat() -> None:
        while kept.get("watch") is answers:
            answers.add(dig(*query, source_port=WATCH_PORT))

    beside(repeat)


def watch_anew(*query: str) -> None:
    """The same from a new port each time, as an engine asks. A lost query counts as an answer."""
    answers = kept["watch"] = set()

    def repeat() -> None:
        port = WATCH_PORT
        while kept.get("watch") is answers:
            port += 1
            try:
                answers.add(dig(*query, source_port=port))
            except OSError as error:
                answers.add(repr(error))
            time.sleep(0.002)

    beside(repeat)


def watched() -> str:
    """The different answers since `watch`."""
    return ",".join(sorted(kept.pop("watch")))


def slow_dns(address: str) -> None:
    """A nameserver that is further away: it answers each question with its own address, after 50 ms."""

    def answer() -> None:
        record = struct.pack("!HHHIH", 0xC00C, 1, 1, 0, 4) + socket.inet_aton(address)
        while True:
            question, client = udp.recvfrom(512)
            time.sleep(0.05)
            asked = question[12:question.index(0, 12) + 5]
            udp.sendto(question[:2] + struct.pack("!5H", 0x8180, 1, 1, 0, 0) + asked + record, client)

    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind((address, 53))
    beside(answer)


COMMANDS = {"ask": lambda *where: keep("", "tcp", *where), "open": keep, "again": again, "dig": dig, "serve": serve,
            "bound": bound, "send": send, "watch": watch, "watch_anew": watch_anew, "watched": watched,
            "whole": whole, "slowdns": slow_dns, "keepalive": keepalive, "listen": listen}
serve(80)
for order in sys.stdin:
    command, *words = order.split()
    try:
        print(COMMANDS[command](*words))
    except ConnectionRefusedError:
        print("refused")
    except socket.timeout:
        print("silence")
    except OSError as fault:
        print(errno.errorcode[fault.errno])
