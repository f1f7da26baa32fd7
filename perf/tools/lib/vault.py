"""A Vault for development, as the store of a bridge's identity."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import pathlib
import subprocess
import time
import urllib.request

from lib.endings import wait_until

LOGIN = "pods/broker"


class Vault:
    """Use it in a with statement. Its files are in the folder, where the commands of Beacon must run too."""

    def __init__(self, folder: str, port: int) -> None:
        self.folder = pathlib.Path(folder)
        self.address = f"127.0.0.1:{port}"

    def __enter__(self) -> Vault:
        log = self.folder / "vault.log"
        (self.folder / "token").write_text("root")
        with log.open("w") as output:
            self.server = subprocess.Popen(
                ["vault", "server", "-dev", "-dev-no-store-token", "-dev-root-token-id=root",
                 f"-dev-listen-address={self.address}"],
                env={"PATH": os.environ["PATH"], "HOME": str(self.folder)}, stdout=output, stderr=output)  # fmt: skip
        try:
            wait_until("Vault", lambda: "Root Token" in log.read_text())
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.server.kill()
        self.server.wait()

    def call(self, path: str, body: object = None) -> dict:
        """Reads, or writes the body."""
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(f"http://{self.address}/v1/{path}", data, {"X-Vault-Token": "root"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
            return json.loads(answer.read() or "{}")

    def add_mount(self, mount: str) -> list[str]:
        """Returns the options for an identity there."""

        def is_ready() -> bool:
            with contextlib.suppress(OSError):
                return bool(self.call(f"{mount}/config"))
            return False

        self.call(f"sys/mounts/{mount}", {"type": "kv-v2"})
        wait_until("the mount", is_ready)
        return ["--identity-store", f"http://{self.address}", "--store-token-file", "token", "--store-mount", mount]

    def add_login(self, info_hash: str) -> list[str]:
        """Creates LOGIN. Returns the options of a broker whose token passes it."""

        def openssl(*arguments: str, given: bytes = b"") -> bytes:
            return subprocess.check_output(["openssl", *arguments], input=given, cwd=self.folder)

        def encode(data: bytes) -> bytes:
            return base64.urlsafe_b64encode(data).rstrip(b"=")

        audience = f"beacon:{info_hash}"
        openssl("genrsa", "-out", "jwt.key")
        public = openssl("pkey", "-in", "jwt.key", "-pubout").decode()
        self.call("sys/auth/pods", {"type": "jwt"})
        self.call("auth/pods/config", {"jwt_validation_pubkeys": [public]})
        self.call("auth/pods/role/broker", {"role_type": "jwt", "user_claim": "sub", "bound_audiences": audience,
                                            "claim_mappings": {"sub": "pod"}, "token_type": "batch",
                                            "token_no_default_policy": True})  # fmt: skip
        claims = {"sub": "pod-1", "aud": audience, "iat": 1, "exp": int(time.time()) + 3600}
        signed = encode(b'{"alg":"RS256"}') + b"." + encode(json.dumps(claims).encode())
        signature = openssl("dgst", "-sha256", "-sign", "jwt.key", given=signed)
        (self.folder / "jwt").write_bytes(signed + b"." + encode(signature))
        return ["--token-file", "jwt"]
