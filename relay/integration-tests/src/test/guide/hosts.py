"""Booted Debians with the names of the guide. Call `boot` in new namespaces for network, mounts and PIDs."""
from __future__ import annotations

import dataclasses
import shutil
import subprocess
import time
from pathlib import Path
from typing import Callable

# The inbound ports of each host: the guide's ports, and the ports for ssh, the store's cluster and ACME.
RELAY_PORTS, STORE_PORTS = "22, 80, 443, 7800, 7801, 9443", "22, 8200, 8201, 9444"
PORTS = {"workstation": "14000, 15000", "relay1": RELAY_PORTS, "relay2": RELAY_PORTS, "relay3": RELAY_PORTS,
         "bao1": STORE_PORTS, "bao2": STORE_PORTS, "app": "22, 9445", "relay4": RELAY_PORTS}  # fmt: skip
ADDRESSES = {name: f"10.113.0.{number}" for number, name in enumerate(PORTS, 1)}
PATIENCE_S = 120


def shell(script: str, folder: Path | None = None) -> None:
    subprocess.run(["bash", "-euc", script], cwd=folder, check=True, stdout=subprocess.DEVNULL)


def eventually(what: str, holds: Callable[[], object]) -> None:
    end_s = time.monotonic() + PATIENCE_S
    while not holds():
        assert time.monotonic() < end_s, f"this does not happen: {what}"
        time.sleep(0.5)


@dataclasses.dataclass
class Host:
    name: str
    root: Path
    init_pid: int

    def command(self, script: str) -> list[str]:
        """Runs the script as root, in its home."""
        return ["nsenter", f"--target={self.init_pid}", "--all", "env", "--ignore-environment", "--chdir=/root",
                "HOME=/root", "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "BAO_ADDR=https://bao.example.com:8200",
                "bash", "-euo", "pipefail", "-c", script]  # fmt: skip

    def attempt(self, script: str) -> subprocess.CompletedProcess[str]:
        return subprocess.run(self.command(script), stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, text=True, timeout=300, check=False)  # fmt: skip

    def run(self, script: str) -> str:
        done = self.attempt(script)
        assert done.returncode == 0, f"on {self.name}, exit code {done.returncode}:\n{script}\n{done.stdout}"
        return done.stdout

    def succeeds(self, script: str) -> bool:
        return self.attempt(script).returncode == 0

    def wait_for(self, script: str) -> None:
        end_s = time.monotonic() + PATIENCE_S
        while not self.succeeds(script):
            if time.monotonic() > end_s:
                self.run(script)  # says why
            time.sleep(0.5)


def prepare(debian: Path, deb: Path) -> None:
    """Adds what all hosts have in common: names, a key for ssh, the package, and a CA with a server's certificate."""
    names = [f"{address} {name}.example.com {name}" for name, address in ADDRESSES.items()]
    names += [f"{ADDRESSES[name]} bao.example.com" for name in ("bao1", "bao2")]
    (debian / "etc/hosts").write_text("\n".join(["127.0.0.1 localhost", *names, ""]))
    shutil.copy(deb, debian / "root")
    shell(r"""
        rm -f etc/hostname etc/resolv.conf etc/systemd/system/*.wants/{prometheus,certbot,apt-daily}*
        : >etc/machine-id
        chroot . ssh-keygen -q -t ed25519 -N '' -f /root/.ssh/id_ed25519
        cp root/.ssh/id_ed25519.pub root/.ssh/authorized_keys
        echo "* $(cat etc/ssh/ssh_host_ed25519_key.pub)" >root/.ssh/known_hosts
        new='req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc'
        ca=usr/local/share/ca-certificates/test.crt
        openssl $new -keyout ../ca.key -out $ca -subj /CN=test 2>/dev/null
        openssl $new -keyout srv/tls.key -out srv/tls.pem -subj /CN=server -CA $ca -CAkey ../ca.key 2>/dev/null \
          -addext basicConstraints=CA:false \
          -addext subjectAltName=IP:127.0.0.1$(printf ,DNS:%s.example.com bao bao1 bao2 workstation)
        chroot . update-ca-certificates 2>&1
        """, debian)  # fmt: skip


def start(work: Path, name: str) -> subprocess.Popen[bytes]:
    # Each systemd needs a control group of its own, in version 1 or 2.
    groups = [Path("/sys/fs/cgroup", hierarchy) for hierarchy in ("", "systemd", "unified")]
    groups = [group / work.name / name for group in groups if (group / "cgroup.procs").exists()]
    shell(f"""
        mkdir -p {name}/{{root,changes,overlay}} {" ".join(map(str, groups))}
        mount --types overlay --options lowerdir=debian,upperdir={name}/changes,workdir={name}/overlay - {name}/root
        ip netns add {name}
        ip link add name {name} master switch up type veth peer name eth0 netns {name}
        ip -n {name} address add {ADDRESSES[name]}/24 dev eth0
        ip -n {name} link set eth0 up
        ip -n {name} link set lo up
        """, work)  # fmt: skip
    enter = "".join(f"echo $$ >{group}/cgroup.procs; " for group in groups)
    nspawn = ["systemd-nspawn", "--quiet", "--boot", f"--directory={work / name / 'root'}", f"--machine={name}",
              f"--network-namespace-path=/run/netns/{name}", "--register=no", "--keep-unit", "--console=pipe",
              "--resolv-conf=off", f"--bind-ro={shutil.which('vault')}:/usr/local/bin/vault"]  # fmt: skip
    return subprocess.Popen(["sh", "-ec", enter + 'exec "$@"', "-", *nspawn], stdin=subprocess.DEVNULL,
                            stdout=subprocess.DEVNULL)  # fmt: skip


def init_of(nspawn: subprocess.Popen[bytes]) -> str:
    assert nspawn.poll() is None, "systemd-nspawn has ended"
    search = ["pgrep", "--parent", str(nspawn.pid), "--exact", "systemd"]
    return subprocess.run(search, stdout=subprocess.PIPE, text=True, check=False).stdout


def boot(work: Path, deb: Path) -> dict[str, Host]:
    """The folder `debian` in `work` has the root file system."""
    prepare(work / "debian", deb)
    shell("mount --types tmpfs tmpfs /run; ip link add name switch up type bridge")
    hosts = {}
    for name, nspawn in [(name, start(work, name)) for name in PORTS]:
        eventually(f"{name} boots", lambda: init_of(nspawn))
        host = hosts[name] = Host(name, work / name / "root", int(init_of(nspawn)))
        host.wait_for("systemctl is-active multi-user.target")
        host.run(f"""nft 'add table inet firewall
            add chain inet firewall in {{ type filter hook input priority 0; policy drop; }}
            add rule inet firewall in iif lo accept
            add rule inet firewall in ct state established,related accept
            add rule inet firewall in tcp dport {{ {PORTS[name]} }} accept'""")
    return hosts
