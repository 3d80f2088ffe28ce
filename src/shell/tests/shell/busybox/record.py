#!/usr/bin/env python3
"""Generates seeded shell scripts and records what Debian's `busybox sh` answers.

usage: record.py [SEED [COUNT]]    (rewrites answers.txt; needs busybox, curl and printenv)

Each script runs in a temporary folder. Network commands reach only this program's loopback server,
which mod.rs imitates. The scripts come from grammar.txt.
"""
import http.server
import pathlib
import random
import re
import shutil
import socket
import subprocess
import sys
import tempfile
import threading

HERE = pathlib.Path(__file__).parent
SEED = int(sys.argv[1]) if len(sys.argv) > 1 else 1
COUNT = int(sys.argv[2]) if len(sys.argv) > 2 else 700
RNG = random.Random(SEED)
_, *SECTIONS = re.split(r"^== (\w+)\n", (HERE / "grammar.txt").read_text(), flags=re.M)
RULES = {name: re.split(r"\n| ¦ ", body.strip("\n")) for name, body in zip(SECTIONS[::2], SECTIONS[1::2])}
UNUSED = {}


def draw(name):
    """Draws without replacement, so that every alternative is used before one repeats."""
    if not UNUSED.get(name):
        UNUSED[name] = RNG.sample(RULES[name], len(RULES[name]))
    return re.sub(r"«(\w+)»", lambda match: draw(match[1]), UNUSED[name].pop()).replace("¶", "\n")


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = f"{self.command} {self.path} {self.headers.get('X-Tea', '')}\n".encode()
        self.send_response_only(int(self.path[1:]) if self.path[1:].isdigit() else 200)
        self.send_header("Location", "/moved")
        self.send_header("Content-Length", len(body))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    do_HEAD = do_POST = do_PUT = do_GET


server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
server.handle_error = lambda *_: None  # Clients hang up on an error status.
threading.Thread(target=server.serve_forever, daemon=True).start()
with tempfile.TemporaryDirectory() as programs, socket.socket() as closed:
    closed.bind(("127.0.0.1", 0))
    # Debian's busybox prefers the programs on PATH to its own, and has neither curl nor printenv.
    subprocess.run([shutil.which("busybox"), "--install", "-s", programs], check=True)
    for name in ["curl", "printenv"]:
        pathlib.Path(programs, name).symlink_to(shutil.which(name))
    env = {"PATH": programs, "TZ": "UTC", "URL": f"http://127.0.0.1:{server.server_port}",
           "CLOSED": str(closed.getsockname()[1])}
    version = subprocess.run(["busybox"], capture_output=True, text=True).stdout.splitlines()[0]
    answers = f"Recorded by `record.py {SEED} {COUNT}` from {version}"
    for _ in range(COUNT):
        script = draw("script")
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run(["sh", "-c", script], cwd=folder, env=env, stdin=subprocess.DEVNULL,
                                  capture_output=True, timeout=20, umask=0o022, start_new_session=True)
        code = done.returncode if done.returncode >= 0 else 128 - done.returncode
        result = f"{done.stdout.decode()}\n#### stderr\n{done.stderr.decode()}\n#### exit {code}"
        answers += f"\n#### script\n{script}\n#### stdout\n" + result.replace("\r", "␍")
(HERE / "answers.txt").write_text(answers + "\n")
