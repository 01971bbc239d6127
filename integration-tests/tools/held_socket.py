"""held_socket.py SOCKET COMMAND...: runs the command with a listening socket, as systemd does.

A holder keeps the socket open between two runs, so clients wait and are not refused. Its pid is
in holder.pid beside the socket. Unlike systemd it starts nothing by itself.
"""

import os
import signal
import socket
import sys
from pathlib import Path

FIRST_FD = 3


def listen(path: Path) -> socket.socket:
    path.unlink(missing_ok=True)
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(str(path))
    path.chmod(0o660)
    listener.listen(socket.SOMAXCONN)
    return listener


def start_holder(path: Path) -> None:
    with listen(path) as held, listen(path.with_name("holder")) as requests:
        if pid := os.fork():
            path.with_name("holder.pid").write_text(str(pid))
            return
        while True:
            with requests.accept()[0] as client:
                socket.send_fds(client, [b"."], [held.fileno()])


def borrow(path: Path) -> int:
    with socket.socket(socket.AF_UNIX) as holder:
        holder.connect(str(path.with_name("holder")))
        return socket.recv_fds(holder, 1, 1)[1][0]


def main(path: Path, command: list[str]) -> None:
    try:
        held = borrow(path)
    except OSError:
        start_holder(path)
        held = borrow(path)
    os.set_inheritable(held, False)
    os.dup2(held, FIRST_FD)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # Python ignores it, and containers would, too
    os.environ.update(LISTEN_FDS="1", LISTEN_PID=str(os.getpid()))
    os.execvp(command[0], command)


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
