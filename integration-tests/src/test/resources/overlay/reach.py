"""reach.py NAME SHORT_ID: uses a container of another node with the docker command.

The container prints "tick" again and again, and ends with 5 at SIGUSR1.
In Python, since Java cannot give a program a terminal.
"""
import fcntl
import hashlib
import os
import pty
import signal
import struct
import subprocess
import sys
import tempfile
import termios
import unittest
from pathlib import Path

NAME, SHORT_ID = sys.argv[1:]
DATA = os.urandom(3_000_000)


def run(*words, **more):
    return subprocess.run(["docker", *words], capture_output=True, timeout=60, **more)


def docker(*words, **more):
    done = run(*words, **more)
    assert done.returncode == 0, done.stderr
    return done.stdout


class Reach(unittest.TestCase):
    def start(self, *words, **more):
        client = subprocess.Popen(["docker", *words], **more)
        self.addCleanup(client.kill)
        return client

    def test_inspect_top_stats_and_logs_but_not_ps(self):
        whole = docker("inspect", "-f", "{{.Id}}", NAME).decode().strip()
        self.assertEqual(whole[:12], SHORT_ID)
        self.assertIn(b"trap", docker("top", whole))
        self.assertIn(NAME.encode(), docker("stats", "--no-stream", SHORT_ID))
        self.assertEqual(docker("logs", "--tail", "1", NAME), b"tick\n")
        self.assertNotIn(SHORT_ID.encode(), docker("ps", "-aq"))

    def test_exec_has_both_streams_and_the_exit_code(self):
        done = run("exec", SHORT_ID, "sh", "-c", "echo out; echo err >&2; exit 7")
        self.assertEqual((done.stdout, done.stderr, done.returncode), (b"out\n", b"err\n", 7))

    def test_exec_answers_after_the_end_of_its_input(self):
        said = docker("exec", "-i", NAME, "sha256sum", input=DATA)
        self.assertIn(hashlib.sha256(DATA).hexdigest().encode(), said)

    def test_cp_there_and_back(self):
        with tempfile.TemporaryDirectory() as here:
            Path(here, "sent").write_bytes(DATA)
            docker("cp", here + "/sent", NAME + ":/copy")
            docker("cp", NAME + ":/copy", here + "/back")
            self.assertTrue(Path(here, "back").read_bytes() == DATA)

    def test_a_terminal_follows_its_window(self):
        ours, theirs = pty.openpty()
        fcntl.ioctl(ours, termios.TIOCSWINSZ, struct.pack("4H", 31, 91, 0, 0))
        sizes = "trap 'exit 3' INT; for i in $(seq 300); do stty size; sleep 0.2; done"
        client = self.start("exec", "-it", NAME, "sh", "-c", sizes, stdin=theirs, stdout=theirs)
        os.close(theirs)
        with open(ours, "rb") as screen:
            self.assertIn(b"31 91", map(bytes.strip, screen))
            fcntl.ioctl(ours, termios.TIOCSWINSZ, struct.pack("4H", 42, 123, 0, 0))
            while b"42 123" not in next(screen):
                client.send_signal(signal.SIGWINCH)
            os.write(ours, b"\x03")
            self.assertEqual(client.wait(60), 3)

    def test_z_attach_passes_a_signal_on_and_ends_as_the_container_does(self):
        """The last by its name."""
        client = self.start("attach", "--no-stdin", NAME, stdout=subprocess.PIPE)
        self.assertEqual(client.stdout.readline(), b"tick\n")
        client.send_signal(signal.SIGUSR1)
        client.communicate(timeout=60)
        self.assertEqual(client.returncode, 5)


unittest.main(argv=sys.argv[:1])
