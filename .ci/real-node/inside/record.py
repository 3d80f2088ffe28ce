"""record.py RECORDS OUT: plays the objects and steps of each record in the folder RECORDS, in real time.

For each it writes OUT/NAME.jsonl with every watch event of its pods, and every row of `kubectl get pods -w`.
`differential --keep-node` turns those files into records, with the code that also observes Prova.
"""
import json
import pathlib
import secrets
import shlex
import subprocess
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

KUBECTL = ["kubectl", "--kubeconfig", "/lab/kubeconfig"]
PARALLEL_SITUATIONS = 12
SECONDS_BETWEEN_STARTS = 3


def kubectl(*arguments: str, items: list[Any] | None = None) -> None:
    objects = json.dumps({"apiVersion": "v1", "kind": "List", "items": items}) if items else ""
    subprocess.run([*KUBECTL, *arguments], input=objects, text=True, stdout=subprocess.DEVNULL, check=True)


class Situation:
    """A record that is played in its own namespace."""

    def __init__(self, path: pathlib.Path) -> None:
        self.name = path.stem
        self.namespace = f"{self.name}-{secrets.token_hex(2)}"
        self.record = json.loads(path.read_text())
        self.started: float | None = None
        self.lines: list[str] = []

    def has_fault(self) -> bool:
        return any("do" in step for step in self.record["steps"])

    def note(self, fields: dict[str, Any]) -> None:
        if self.started is not None:
            self.lines.append(json.dumps({"t": time.monotonic() - self.started, **fields}) + "\n")

    def play(self) -> None:
        self.started = started = time.monotonic()
        kubectl("-n", self.namespace, "create", "-f", "-", items=self.record["objects"])
        for step in self.record["steps"]:
            time.sleep(max(0, started + step["at"] - time.monotonic()))
            if "do" in step:
                subprocess.run(["/lab/fault", step["do"]], check=True)
            else:
                kubectl("-n", self.namespace, *shlex.split(step["kubectl"]))
        time.sleep(max(0, started + self.record["duration"] - time.monotonic()))
        self.started = None

        kubectl("delete", "namespace", self.namespace, "--wait=false")
        kubectl("-n", self.namespace, "delete", "pods", "--all", "--grace-period=1", "--wait=false")


def watch(handle: Callable[[str], None], *arguments: str) -> subprocess.Popen[str]:
    process = subprocess.Popen([*KUBECTL, *arguments], stdout=subprocess.PIPE, text=True)

    def read() -> None:
        for line in process.stdout or []:
            handle(line)

    threading.Thread(target=read, daemon=True).start()
    return process


def play_batch(situations: list[Situation], out: pathlib.Path) -> None:
    """Each batch has new watches, because the API server ends a watch after half an hour or more."""
    by_namespace = {situation.namespace: situation for situation in situations}

    def on_event(line: str) -> None:
        event = json.loads(line)
        if situation := by_namespace.get(event["object"]["metadata"].get("namespace")):
            situation.note(event)

    def on_row(line: str) -> None:
        namespace, *row = line.split()
        if situation := by_namespace.get(namespace):
            situation.note({"row": row})

    watches = [
        watch(on_event, "get", "--raw", "/api/v1/pods?watch=1&resourceVersion=0"),
        watch(on_row, "get", "pods", "--all-namespaces", "--watch", "--no-headers"),
    ]
    try:
        for namespace in by_namespace:
            kubectl("create", "namespace", namespace)
            kubectl("-n", namespace, "wait", "--for=create", "serviceaccount/default", "--timeout=2m")
        with ThreadPoolExecutor(len(situations)) as pool:
            plays = []
            for situation in situations:
                time.sleep(SECONDS_BETWEEN_STARTS)
                plays.append(pool.submit(situation.play))
        for play in plays:
            play.result()
        if any(process.poll() is not None for process in watches):
            sys.exit("record.py: a watch ended early, so the recording is incomplete")
    finally:
        for process in watches:
            process.terminate()

    for situation in situations:
        (out / f"{situation.name}.jsonl").write_text("".join(situation.lines))
        print(f"recorded {situation.name}", flush=True)


def main(records: pathlib.Path, out: pathlib.Path) -> None:
    situations = [Situation(path) for path in sorted(records.glob("*.json"))]
    situations.sort(key=lambda situation: situation.record["duration"])
    shared = [situation for situation in situations if not situation.has_fault()]
    for first in range(0, len(shared), PARALLEL_SITUATIONS):
        play_batch(shared[first:first + PARALLEL_SITUATIONS], out)

    # A fault of the node would disturb every other situation.
    for situation in situations:
        if situation.has_fault():
            play_batch([situation], out)


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]))
