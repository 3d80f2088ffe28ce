"""nodes.py DIR: stands in for the kubelets of the control plane that `up DIR PORT` starts. Nothing is executed.

The nodes are those of tests/differential/cluster.ron. A pod behaves as its first container says, as it does in Prova:
it is Running after 1 s and Ready after its readiness probe's initialDelaySeconds; with the command "sleep 3; exit 1" it
ends that way. A deleted pod is gone after 1 s. Not played: init containers, restarts, volumes, admission by the kubelet.

DIR/owed holds the number of pods for which a write is still to come.
"""
import datetime, http.client, itertools, json, os, queue, re, ssl, sys, threading, time

NODES = ["cp-1", "n1", "n2", "n3"]
CONTROL_PLANE = "node-role.kubernetes.io/control-plane"
# A delay of this many seconds or more outlasts every situation, so nobody waits for it.
NEVER = 100_000


class Api:
    """One connection to the API server in DIR/kubeconfig."""

    def __init__(self, folder):
        config = json.load(open(f"{folder}/kubeconfig"))
        cluster = config["clusters"][0]["cluster"]
        trust = ssl.create_default_context(cafile=cluster["certificate-authority"])
        self.link = http.client.HTTPSConnection("127.0.0.1", int(cluster["server"].rsplit(":", 1)[1]), context=trust)
        self.token = config["users"][0]["user"]["token"]

    def open(self, method, path, body=None):
        kind = "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": kind, "User-Agent": "kubelet"}
        for last in (False, True):  # an idle connection may have been closed
            try:
                self.link.request(method, path, body and json.dumps(body).encode(), headers)
                return self.link.getresponse()
            except OSError:
                self.link.close()
                if last:
                    raise

    def call(self, method, path, body=None):
        """Whether the request needs no repetition."""
        response = self.open(method, path, body)
        response.read()
        return response.status < 429


def stamp():
    return datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")


def register(api, name):
    labels = {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64"}
    spec = {}
    if name == "cp-1":
        labels[CONTROL_PLANE] = ""
        spec["taints"] = [{"key": CONTROL_PLANE, "effect": "NoSchedule"}]
    # More pods than Prova's 110, because more situations share these nodes. No situation fills a node.
    size = {"cpu": "4", "memory": "16Gi", "pods": "1000", "ephemeral-storage": "100Gi"}
    conditions = [("MemoryPressure", "False"), ("DiskPressure", "False"), ("PIDPressure", "False"), ("Ready", "True")]
    status = {"capacity": size, "allocatable": {**size, "memory": "16284Mi"},
              "addresses": [{"type": "InternalIP", "address": address_of(name)}],
              "conditions": [{"type": kind, "status": value, "lastHeartbeatTime": stamp(), "lastTransitionTime": stamp()}
                             for kind, value in conditions]}
    api.call("POST", "/api/v1/nodes", {"metadata": {"name": name, "labels": labels}, "spec": spec, "status": status})


def address_of(node):
    return f"127.0.1.{NODES.index(node) + 1}"


class Pod:
    """What a kubelet remembers of one pod."""
    numbers = itertools.count(1)

    def __init__(self, pod):
        self.pod, self.since, self.started = pod, time.time(), stamp()
        self.deleted, self.told, self.is_released = None, ("Pending", False, None), False
        number = next(Pod.numbers)
        # Only a value in the status, never dialled: EndpointSlices refuse loopback addresses. The range is RFC 2544's.
        self.ip = f"198.18.{number // 250 % 250}.{number % 250 + 1}"
        container = pod["spec"]["containers"][0]
        script = re.search(r"sleep (\d+); exit (\d+)", " ".join(container.get("command", [])))
        self.has_script = bool(script)
        self.runs_for, self.code = (int(script[1]), int(script[2])) if script else (NEVER, 0)
        self.ready_after = container.get("readinessProbe", {}).get("initialDelaySeconds", 0)

    def state(self):
        """(phase, ready, exit code) at this moment."""
        age = time.time() - self.since - 1
        if age >= self.runs_for:
            return "Failed" if self.code else "Succeeded", False, self.code
        if "deletionTimestamp" in self.pod["metadata"]:
            self.deleted = self.deleted or time.time()
            if age < 0:
                return "Failed", False, 137
            if time.time() - self.deleted >= 1:  # a shell ignores SIGTERM and is killed
                return ("Failed", False, 137) if self.has_script else ("Succeeded", False, 0)
        return "Running" if age >= 0 else "Pending", age >= self.ready_after, None

    def play(self, api):
        """Writes what is due, and returns whether more is to come."""
        meta = self.pod["metadata"]
        path = f"/api/v1/namespaces/{meta['namespace']}/pods/{meta['name']}"
        if self.told[2] is None and (state := self.state()) != self.told:
            if not api.call("PATCH", f"{path}/status", {"metadata": {"uid": meta["uid"]}, "status": self.status(*state)}):
                return True
            self.told = state
        phase, ready, code = self.told
        if code is None:
            return phase == "Pending" or "deletionTimestamp" in meta or self.runs_for < NEVER or (not ready and self.ready_after < NEVER)
        if meta.get("deletionGracePeriodSeconds", 0) > 0 and not self.is_released:
            self.is_released = api.call("DELETE", path, {"gracePeriodSeconds": 0, "preconditions": {"uid": meta["uid"]}})
            return not self.is_released
        return False

    def status(self, phase, ready, code):
        state = {"running": {"startedAt": self.started}}
        if code is not None:
            state = {"running": None, "terminated": {"exitCode": code, "reason": "Error" if code else "Completed",
                                                     "startedAt": self.started, "finishedAt": stamp()}}
        before = {c["type"]: c["status"] for c in self.pod["status"].get("conditions", [])}
        now = {"Initialized": "True", "ContainersReady": str(ready), "Ready": str(ready)}
        return {"phase": phase, "hostIP": address_of(self.pod["spec"]["nodeName"]), "startTime": self.started,
                "podIP": self.ip, "podIPs": [{"ip": self.ip}],
                "conditions": [{"type": kind, "status": value, **({} if before.get(kind) == value else {"lastTransitionTime": stamp()})}
                               for kind, value in now.items()],
                "containerStatuses": [{"name": c["name"], "image": c["image"], "imageID": "", "ready": ready, "restartCount": 0,
                                       "started": phase == "Running", "state": state} for c in self.pod["spec"]["containers"]]}


def follow(folder, changes):
    """Puts every change of a bound pod into the queue. A watch that ends starts again with all pods."""
    api = Api(folder)
    while True:
        for line in api.open("GET", "/api/v1/pods?watch=1&resourceVersion=0&fieldSelector=spec.nodeName!%3D"):
            event = json.loads(line)
            if event.get("type") in ("ADDED", "MODIFIED", "DELETED"):
                changes.put((event["type"], event["object"]))
        time.sleep(0.1)


def main(folder):
    api, changes, pods, busy = Api(folder), queue.SimpleQueue(), {}, set()
    for name in NODES:
        register(api, name)
    watch = threading.Thread(target=follow, args=(folder, changes), daemon=True)
    watch.start()
    while watch.is_alive():
        while not changes.empty():
            kind, pod = changes.get()
            uid = pod["metadata"]["uid"]
            if kind == "DELETED":
                pods.pop(uid, None)
                busy.discard(uid)
            else:
                pods[uid] = pods.get(uid) or Pod(pod)
                pods[uid].pod = pod
                busy.add(uid)
        with open(f"{folder}/owed.new", "w") as file:
            print(len(busy), file=file)
        os.replace(f"{folder}/owed.new", f"{folder}/owed")
        busy = {uid for uid in busy if pods[uid].play(api)}
        time.sleep(0.2)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    try:
        main(sys.argv[1])
    finally:  # the driver must not take dead kubelets for idle ones
        if os.path.exists(f"{sys.argv[1]}/owed"):
            os.remove(f"{sys.argv[1]}/owed")
