"""The systems that the guide expects: a store of two nodes, and a public CA. Vault and pebble stand for them."""
from __future__ import annotations

import json

from hosts import Host

BAO = """#!/bin/sh
VAULT_ADDR=$BAO_ADDR VAULT_TOKEN=${BAO_TOKEN-} exec vault "$@"
"""

NODE = """
disable_mlock = true
api_addr = "https://NAME.example.com:8200"
cluster_addr = "https://NAME.example.com:8201"
listener "tcp" {
  address = "0.0.0.0:8200"
  tls_cert_file = "/srv/tls.pem"
  tls_key_file = "/srv/tls.key"
}
storage "raft" {
  path = "/srv"
  node_id = "NAME"
  # So the standby gets no vote. With two voters, a short stall of one during a restore seals the other.
  autopilot_reconcile_interval = "24h"
  retry_join { leader_api_addr = "https://bao1.example.com:8200" }
}
"""

PEBBLE = {"listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80, "tlsPort": 443,
          "certificate": "/srv/tls.pem", "privateKey": "/srv/tls.key"}  # fmt: skip

CERTBOT = """
server = https://workstation.example.com:14000/dir
agree-tos = true
register-unsafely-without-email = true
"""


def start_store(workstation: Host, nodes: list[Host]) -> None:
    """The workstation is then logged in as the administrator."""
    for host in workstation, *nodes:
        (host.root / "usr/local/bin/bao").write_text(BAO)
        (host.root / "usr/local/bin/bao").chmod(0o755)
    for node in nodes:
        (node.root / "srv/node.hcl").write_text(NODE.replace("NAME", node.name))
        node.run("systemd-run --unit bao --setenv HOME=/root /usr/local/bin/vault server -config /srv/node.hcl")
    local = "BAO_ADDR=https://127.0.0.1:8200 bao"
    nodes[0].wait_for(f"{local} operator init -key-shares 1 -key-threshold 1 -format json >/srv/secrets")
    secrets = json.loads((nodes[0].root / "srv/secrets").read_text())
    for node in nodes:
        node.wait_for(f"{local} operator unseal {secrets['unseal_keys_hex'][0]}")
        node.wait_for("curl --fail https://127.0.0.1:8200/v1/sys/health?standbyok=true")
    (workstation.root / "root/.vault-token").write_text(secrets["root_token"])


def start_public_ca(workstation: Host, hosts: list[Host]) -> None:
    (workstation.root / "srv/pebble.json").write_text(json.dumps({"pebble": PEBBLE}))
    workstation.run("systemd-run --setenv PEBBLE_VA_NOSLEEP=1 --setenv PEBBLE_WFE_NONCEREJECT=0"
                    " pebble -config /srv/pebble.json")  # fmt: skip
    for host in hosts:
        (host.root / "etc/letsencrypt/cli.ini").write_text(CERTBOT)
        host.wait_for("curl --fail https://workstation.example.com:15000/roots/0 >/srv/pebble.pem")
        host.run("cat /srv/pebble.pem >>/etc/ssl/certs/ca-certificates.crt")
