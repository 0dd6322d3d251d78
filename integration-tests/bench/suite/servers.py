"""The servers that are compared: Engram and its peers, each on free ports of 127.0.0.1."""

import json
import os
import signal
import subprocess
import tempfile
import time
from functools import partial
from pathlib import Path

from . import resp
from .listeners import listens_alone
from .processes import (
    BenchError,
    Child,
    await_true,
    cpu_seconds,
    free_ports,
    resident_bytes,
    thread_cpu_ns,
)
from .sizes import NODES

ROOT = Path(__file__).resolve().parents[3]
START_SECONDS = 120.0


class Server:
    """Something that serves, made of one process or of several."""

    name: str
    port: int
    # Whether it compiles its code while it runs.
    compiles = False
    # How many processes log each write, and how far they are apart.
    copies = 1
    round_trip_seconds = 0.0

    @property
    def origin(self) -> "Server":
        """The server that has the data."""
        return self

    def pids(self) -> list[int]:
        """All processes, the one that clients talk to first."""
        raise NotImplementedError

    def helper_pids(self) -> list[int]:
        """Other processes that its work needs. Their CPU time counts as the client's."""
        return []

    def stop(self) -> None:
        raise NotImplementedError

    def cpu_seconds(self) -> float:
        return sum(cpu_seconds(pid) for pid in self.pids())

    def stop_compaction(self) -> None:
        """Switches automatic snapshots or log rewrites off, and waits for a running one."""

    def log_records(self) -> int:
        """How many an Engram node has appended as primary since its start."""
        return int(resp.info(self.port, "raft")["raft_records_appended"])

    def resident_bytes(self) -> int:
        return sum(resident_bytes(pid) for pid in self.pids())


class Front(Server):
    """Another port that leads to a running server."""

    def __init__(self, name: str, port: int, server: Server, proxy: Child | None = None) -> None:
        self.name = name
        self.port = port
        self.compiles = server.compiles
        self._server = server
        self._proxy = proxy

    @property
    def origin(self) -> Server:
        return self._server

    def pids(self) -> list[int]:
        return ([self._proxy.pid] if self._proxy else []) + self._server.pids()


def switch_off_compaction(ports: list[int], directive: str = "snapshot-log-size") -> None:
    for port in ports:
        with resp.Resp(port) as client:
            client.ask("CONFIG", "SET", directive, "0")
    await_true(lambda: not any(map(_compacts, ports)), "compaction ends", START_SECONDS)


def _compacts(port: int) -> bool:
    state = resp.info(port, "persistence")
    return "1" in (state["rdb_bgsave_in_progress"], state["aof_rewrite_in_progress"])


class Lone(Server):
    """A server of one process."""

    child: Child
    # The one that executes commands.
    thread: str
    takes_writes = True
    # From the start of the process to the answer of the first PING.
    first_pong_seconds: float

    def _start(self, command: list[str], output: Path, environment: dict[str, str]) -> None:
        began = time.monotonic()
        self.child = Child(self.name, command, output, environment)
        try:
            self._await("PING")
            self.first_pong_seconds = time.monotonic() - began
            if self.takes_writes:
                self._await("SET", "started", "yes")
        except BaseException:
            self.child.stop()
            raise

    def _await(self, *words: str) -> None:
        what = f"{self.name} answers {words[0]}"
        await_true(lambda: resp.answers(self.port, *words), what, START_SECONDS, self.child)

    def pids(self) -> list[int]:
        return [self.child.pid]

    def executing_ns(self) -> int:
        """Processor time that the thread has used which executes commands."""
        return thread_cpu_ns(self.child.pid, self.thread)

    def stop(self) -> None:
        self.child.stop()


class Redis(Lone):
    """redis-server; without more flags it keeps nothing on disk."""

    def __init__(
        self, name: str, directory: Path, *flags: str, program: str = "redis-server"
    ) -> None:
        self.name = name
        self.port = free_ports(1)
        self.thread = program
        self.takes_writes = "--replicaof" not in flags
        directory.mkdir(parents=True)
        command = [program, "--port", str(self.port), "--bind", "127.0.0.1", "--save", ""]
        command += ["--dir", str(directory), *(flags or ("--appendonly", "no"))]
        self._start(command, directory / "output", {})

    def stop_compaction(self) -> None:
        switch_off_compaction([self.port], "auto-aof-rewrite-percentage")


# One fsync per turn of its loop.
ALWAYS_FLAGS = ("--appendonly", "yes", "--appendfsync", "always")


class ValkeyWithReplicas(Server):
    """A Valkey primary and two replicas, all with the given appendfsync."""

    def __init__(self, directory: Path, fsync: str) -> None:
        self.name = "3 valkeys"
        program = "valkey-server"
        flags = ("--appendonly", "yes", "--appendfsync", fsync, "--repl-diskless-sync-delay", "0")
        self._members: list[Redis] = []
        try:
            self._members.append(Redis("primary", directory / "primary", *flags, program=program))
            self.port = self._members[0].port
            following = (*flags, "--replicaof", "127.0.0.1", str(self.port))
            for number in (1, 2):
                home = directory / f"replica{number}"
                self._members.append(Redis("replica", home, *following, program=program))
            await_true(self._in_step, "replicas of Valkey", START_SECONDS)
        except BaseException:
            self.stop()
            raise

    def _in_step(self) -> bool:
        lines = resp.info(self.port)
        return all("state=online" in lines.get(f"slave{number}", "") for number in (0, 1))

    def stop_compaction(self) -> None:
        for member in self._members:
            member.stop_compaction()

    def pids(self) -> list[int]:
        return [member.child.pid for member in self._members]

    def stop(self) -> None:
        for member in self._members:
            member.stop()


class Etcd(Server):
    """Three members of etcd; its port is the leader's."""

    name = "etcd"
    COUNT = 3

    def __init__(self, directory: Path) -> None:
        first = free_ports(2 * self.COUNT)
        names = [f"m{number}" for number in range(self.COUNT)]
        client = [f"http://127.0.0.1:{first + number}" for number in range(self.COUNT)]
        peer = [f"http://127.0.0.1:{first + self.COUNT + number}" for number in range(self.COUNT)]
        cluster = ",".join(f"{name}={url}" for name, url in zip(names, peer))
        self._endpoints = client
        self._children: list[Child] = []
        try:
            for number, name in enumerate(names):
                home = directory / name
                home.mkdir(parents=True, mode=0o700)
                command = ["etcd", "--name", name, "--data-dir", str(home / "data")]
                command += ["--listen-client-urls", client[number]]
                command += ["--advertise-client-urls", client[number]]
                command += ["--listen-peer-urls", peer[number]]
                command += ["--initial-advertise-peer-urls", peer[number]]
                command += ["--initial-cluster", cluster, "--initial-cluster-state", "new"]
                command += ["--logger", "zap", "--log-level", "error"]
                self._children.append(Child(name, command, home / "output"))
            await_true(lambda: self._leader() is not None, "a leader of etcd", START_SECONDS)
            leader = self._leader()
            assert leader is not None
            self.port = first + leader
            # The leader's process first.
            self._children.insert(0, self._children.pop(leader))
        except BaseException:
            self.stop()
            raise

    def _leader(self) -> int | None:
        """Which endpoint leads; None as long as nobody says so."""
        done = subprocess.run(
            ["etcdctl", "--endpoints", ",".join(self._endpoints), "endpoint", "status"]
            + ["-w", "json"],
            capture_output=True,
            text=True,
            env={**os.environ, "ETCDCTL_API": "3"},
        )
        if done.returncode != 0:
            return None
        for number, member in enumerate(json.loads(done.stdout)):
            status = member["Status"]
            if status["leader"] == status["header"]["member_id"]:
                return number
        return None

    def pids(self) -> list[int]:
        return [child.pid for child in self._children]

    def stop(self) -> None:
        for child in self._children:
            child.stop()


def await_closed(port: int) -> None:
    """The kernel closes a socket that io_uring has used shortly after its process has ended."""
    await_true(lambda: not resp.listens(port), f"port {port} closes", START_SECONDS)


def launcher() -> str:
    return os.environ.get("ENGRAM_LAUNCHER", str(ROOT / "engram"))


def java() -> str:
    done = subprocess.run([ROOT / ".mvn" / "java25"], capture_output=True, text=True)
    if done.returncode != 0:
        raise BenchError(done.stderr.strip())
    return done.stdout.strip()


class EngramNode(Lone):
    """One data node whose shard has one voter: every write goes through the log and its fsync."""

    thread = "shard-1-1"
    compiles = True

    def __init__(
        self,
        name: str,
        directory: Path,
        heap: str,
        java_opts: str = "",
        flags: tuple[str, ...] = (),
    ) -> None:
        self.name = name
        self.port = free_ports(1)
        directory.mkdir(parents=True)
        command = [launcher(), "node", "--port", str(self.port), "--bind", "127.0.0.1"]
        command += ["--dir", str(directory), "--protected-mode", "no", *flags]
        environment = {"ENGRAM_HEAP": heap, "ENGRAM_JAVA_OPTS": java_opts, "ENGRAM_BUILD": "no"}
        self._start(command, directory / "output", environment)

    def stop_compaction(self) -> None:
        switch_off_compaction([self.port])

    def jcmd(self, *words: str) -> str:
        """Asks the JVM of the node."""
        tool = Path(java()).parent / "jcmd"
        command = [str(tool), str(self.child.pid), *words]
        done = subprocess.run(command, capture_output=True, text=True)
        if done.returncode != 0:
            raise BenchError(f"{tool}: {done.stderr.strip() or done.stdout.strip()}")
        return done.stdout


class EngramZones(Server):
    """`engram up`: three data nodes on this machine; its port is the primary's."""

    name = "engram"
    compiles = True
    copies = NODES

    def __init__(self, directory: Path, *flags: str, shards: int = 1) -> None:
        self._directory = directory
        try:
            self._cli("up", "--port", str(free_ports(3 * shards)), "--shards", str(shards), *flags)
            self._look()
        except BaseException:
            self.stop()
            raise

    def _look(self) -> None:
        status = json.loads(self._cli("status", "-o", "json"))
        nodes = [node for shard in status["shards"] for node in shard["nodes"]]
        nodes.sort(key=lambda node: node["role"] != "primary")
        self._pids = [node["pid"] for node in nodes]
        self._ports = [node["port"] for node in nodes]
        self.port = self._ports[0]

    def stop_compaction(self) -> None:
        switch_off_compaction(self._ports)

    def fail_over(self) -> None:
        """Makes a replica the primary, and returns when it has accepted a write."""
        with resp.Resp(self.port) as client:
            client.ask("FAILOVER", "TO", "127.0.0.1", str(self._ports[1]))
        self.await_successor()

    def plan_failover(self) -> None:
        """Runs `engram failover`. The roles are unknown until `await_successor`."""
        with resp.Resp(self._ports[1]) as successor:
            setting = successor.ask("CONFIG", "GET", "node-name")
        assert isinstance(setting, list)
        self._cli("failover", "--to", str(setting[1]))

    def await_successor(self) -> None:
        """The first replica becomes the primary, and the former primary the last replica."""
        self._pids.append(self._pids.pop(0))
        self._ports.append(self._ports.pop(0))
        self.port = self._ports[0]
        await_true(self._leads, "the failover", START_SECONDS)

    def _leads(self) -> bool:
        role = resp.info(self.port, "replication")["role"]
        return role == "master" and resp.answers(self.port, "SET", "started", "yes")

    def ports(self) -> list[int]:
        """The client ports, the primary's first."""
        return list(self._ports)

    def replica_endpoints(self) -> list[int]:
        """Waits until the primary no longer stands in for a restarted node's endpoint."""
        ports = []
        for pid, port in zip(self._pids[1:], self._ports[1:]):
            with resp.Resp(port) as replica:
                setting = replica.ask("CONFIG", "GET", "endpoint-port")
            assert isinstance(setting, list)
            endpoint = int(setting[1])
            is_alone = partial(listens_alone, pid, endpoint)
            await_true(is_alone, f"the standby leaves port {endpoint}", START_SECONDS)
            ports.append(endpoint)
        return ports

    def kill_primary(self) -> None:
        """The roles are unknown until `start_missing`."""
        os.kill(self._pids.pop(0), signal.SIGKILL)

    def primary_pid(self) -> int:
        return self._pids[0]

    def kill_replica(self) -> int:
        """Ends one at once; gives its port."""
        os.kill(self._pids.pop(), signal.SIGKILL)
        return self._ports.pop()

    def kill_all(self) -> list[int]:
        """Ends all nodes at once; returns their ports."""
        for pid in self._pids:
            os.kill(pid, signal.SIGKILL)
        self._pids = []
        for port in self._ports:
            await_closed(port)
        return self._ports

    def start_missing(self) -> None:
        self._cli("up")
        self._look()

    def _cli(self, command: str, *arguments: str) -> str:
        # Through files: a pipe would stay open as long as a server that inherited it.
        with tempfile.TemporaryFile("w+") as out, tempfile.TemporaryFile("w+") as err:
            done = subprocess.run(
                [launcher(), command, "--dir", str(self._directory), *arguments],
                stdout=out,
                stderr=err,
                timeout=START_SECONDS * 2,
                start_new_session=True,
                env={**os.environ, "ENGRAM_BUILD": "no"},
            )
            out.seek(0)
            err.seek(0)
            text, problem = out.read(), err.read().strip()
        if done.returncode != 0:
            raise BenchError(f"engram {command}: {problem or text.strip()}")
        return text

    def pids(self) -> list[int]:
        return list(self._pids)

    def stop(self) -> None:
        if (self._directory / "cluster.json").exists():
            self._cli("down")


class EngramRegion(EngramZones):
    """The first of two linked regions; the peer's processes do not count as its own."""

    PORTS = 103

    def __init__(self, directory: Path, *flags: str) -> None:
        self._directory = directory
        try:
            self._cli("up", "--regions", "2", "--port", str(free_ports(self.PORTS)), *flags)
            own, peer = (
                sorted(region["shards"][0]["nodes"], key=lambda node: node["role"] != "primary")
                for region in json.loads(self._cli("status", "-o", "json"))["regions"].values()
            )
        except BaseException:
            self.stop()
            raise
        self._pids = [node["pid"] for node in own]
        self._peer_pids = [node["pid"] for node in peer]
        self._ports = [node["port"] for node in own + peer]
        self.port, self.peer_port = own[0]["port"], peer[0]["port"]

    def helper_pids(self) -> list[int]:
        return self._peer_pids

    def await_peer(self) -> None:
        """Waits until the peer has applied every earlier write."""
        with resp.Resp(self.port) as own, resp.Resp(self.peer_port) as peer:
            marker = str(own.ask("INCR", "marker"))
            await_true(lambda: peer.ask("GET", "marker") == marker, "the peer", START_SECONDS)

    def await_settled(self) -> None:
        """Waits until neither region has a journal."""
        if self._is_settled():
            return
        self.await_peer()
        await_true(self._is_settled, "no journal is left", START_SECONDS)

    def _is_settled(self) -> bool:
        ports = (self.port, self.peer_port)
        return all(float(resp.info(port)["regions_journals"]) == 0 for port in ports)

    def stop(self) -> None:
        if (self._directory / "regions.json").exists():
            self._cli("down")
