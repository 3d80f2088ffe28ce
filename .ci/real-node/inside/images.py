"""Prints an archive of two images that hold Debian's static BusyBox: busybox, and the pause image of pod sandboxes."""
import hashlib
import io
import json
import pathlib
import platform
import subprocess
import sys
import tarfile

IMAGES = {
    "busybox": (["busybox:1.36", "busybox:1.37", "busybox:latest"], ["sh"]),
    "pause": (["pause:local"], ["sh", "-c", "trap 'exit 0' TERM INT; while :; do sleep 3600 & wait; done"]),
}
FOLDERS = {"bin": 0o755, "etc": 0o755, "tmp": 0o1777, "root": 0o700, "home": 0o755, "usr": 0o755, "var": 0o755, "var/www": 0o755}
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"


def add(tar: tarfile.TarFile, name: str, data: bytes = b"", mode: int = 0o644, kind: bytes = tarfile.REGTYPE, link: str = "") -> None:
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode, entry.type, entry.linkname = len(data), mode, kind, link
    tar.addfile(entry, io.BytesIO(data))


def build_layer() -> bytes:
    layer = io.BytesIO()
    with tarfile.open(fileobj=layer, mode="w") as tar:
        for folder, mode in FOLDERS.items():
            add(tar, folder, mode=mode, kind=tarfile.DIRTYPE)
        add(tar, "bin/busybox", pathlib.Path("/bin/busybox").read_bytes(), 0o755)
        add(tar, "etc/passwd", b"root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n")
        add(tar, "etc/group", b"root:x:0:\nnobody:x:65534:\n")
        for applet in subprocess.check_output(["/bin/busybox", "--list"], text=True).split():
            if applet != "busybox":
                add(tar, f"bin/{applet}", kind=tarfile.SYMTYPE, link="busybox")
    return layer.getvalue()


def main() -> None:
    layer = build_layer()
    rootfs = {"type": "layers", "diff_ids": ["sha256:" + hashlib.sha256(layer).hexdigest()]}
    manifest = []
    with tarfile.open(fileobj=sys.stdout.buffer, mode="w|") as tar:
        add(tar, "layer.tar", layer)
        for name, (tags, command) in IMAGES.items():
            config = {"architecture": ARCHITECTURES[platform.machine()], "os": "linux", "config": {"Cmd": command, "Env": [PATH]}, "rootfs": rootfs}
            add(tar, f"{name}.json", json.dumps(config).encode())
            manifest.append({"Config": f"{name}.json", "RepoTags": tags, "Layers": ["layer.tar"]})
        add(tar, "manifest.json", json.dumps(manifest).encode())


if __name__ == "__main__":
    main()
