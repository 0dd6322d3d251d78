"""The checks of a release, and the files that the result of each depends on."""

from __future__ import annotations

from dataclasses import dataclass
from fnmatch import fnmatchcase


@dataclass(frozen=True)
class Part:
    # Its usual time on two CPUs, which orders the parts and divides them into shares.
    minutes: int
    command: list[str]
    # The test runner records its classes, and skips those that have passed.
    has_classes: bool = True
    # Its classes that mostly wait may run side by side.
    overlaps_classes: bool = False
    # It starts in a worktree without build output.
    has_own_worktree: bool = False
    # The test source that it runs, if it has no classes.
    main_class: str = ""


def long(minutes: int, part: str, *arguments: str) -> Part:
    # The other parts use fixed names of the machine, or fill its disk.
    command = ["./engram", "test", "--long", part, *arguments]
    return Part(minutes, command, overlaps_classes=part == "cluster")


def pressure(minutes: int, *sizes: str) -> Part:
    properties = [f"-Dengram.test.pressure{size}" for size in sizes]
    return Part(minutes, ["./engram", "test", "--long", "cluster", "PressureScenario", *properties])


def upstream(*options: str) -> Part:
    """Modes run side by side, and each empties the suite's directories."""
    return Part(15, [UPSTREAM, *options], has_classes=False, has_own_worktree=True)


def soak(minutes: int, *options: str) -> Part:
    command = ["integration-tests/soak", "--minutes", str(minutes), *options]
    return Part(minutes, command, has_classes=False, main_class="io.engramdb.it.soak.SoakMain")


UPSTREAM = "client-compat/upstream/run"
# The subshell installs the system's packages, and leaves Maven the caller's environment,
# apart from the PATH that leads to the required Maven and Node.js.
TOOLS_PATH = '. .mvn/tools.sh && provide_test_tools >&2 && echo "$PATH"'
MAVEN = ["bash", "-c", f"PATH=$({TOOLS_PATH}) && exec mvn -B verify"]
PARTS = {
    "default": Part(19, [".ci/run"]),
    "maven": Part(40, MAVEN, has_classes=False, has_own_worktree=True),
    # These four make up the long tier's part "cluster".
    "modules": long(47, "cluster", "txlog", "snapshot", "node"),
    "scenarios": long(123, "cluster", "integration-tests"),
    "clients": long(28, "cluster", "client-compat"),
    "control-plane": long(33, "cluster", "deploy"),
    "flash": long(17, "flash"),
    "kafka": long(6, "kafka"),
    "arm64": long(2, "arm64"),
    "install": long(27, "install"),
    "kubernetes": long(24, "kubernetes"),
    "upstream": upstream(),
    "upstream-cluster": upstream("--cluster-mode"),
    "upstream-endpoint": upstream("--endpoint", "--storage", "/dev/shm", "--timeout", "900"),
    "upstream-spawn": upstream("--spawn"),
    "pressure": pressure(23, "Seconds=1200", "HeapMb=2048"),
    "pressure-limit": pressure(10, "Seconds=300", "LimitMb=4096"),
    "soak": soak(60, "--flash", "--encryption"),
    "soak-full-memory": soak(15, "--full-memory"),
    "soak-regions": soak(20, "--regions"),
}
FORMER_NAMES = {f"scenarios-{letters}": "scenarios" for letters in ("a-e", "f-q", "r", "s-z")}

SCENARIOS = ["default", "scenarios", "pressure*", "flash", "arm64", "install"]
DEPLOYMENTS = ["default", "control-plane", "install", "kubernetes"]
JUNIT = [*SCENARIOS, *DEPLOYMENTS, "modules", "clients", "kafka"]
HARNESS = "integration-tests/src/test/java/io/engramdb/it"
# These classes read the sources of all tests.
SOURCE_READERS = (".TidyTest", ".TestSelectionTest")
# A scenario installs the example feature, which it does not import.
EXAMPLE = "node/server/src/test/*/example/*"

# The parts that depend on a file. The first pattern that matches applies. A test source voids only
# those classes of these parts that reach it; any other file voids all of them.
DEPENDENTS: dict[str, list[str]] = {
    # Tests execute the commands on these pages.
    "README.md": ["install"],
    "docs/tutorial.md": ["install"],
    "docs/transactions.md": ["install"],
    "docs/install.md": ["default", "install"],
    "docs/operations.md": ["install"],
    # Tests compare these with the product.
    "docs/configuration.md": ["default"],
    "docs/reference/commands.md": ["default"],
    "docs/reference/identity.md": ["default"],
    "docs/regions.md": ["default", "modules"],
    "docs/monitoring.md": ["default", "install"],
    "*/THIRD-PARTY.md": ["install"],
    "*/ICU-LICENSE": ["install"],
    "*.md": [],
    "docs/*": [],
    "integration-tests/release.json": [],
    ".ci/*": ["default"],
    ".mvn/last-release": ["default"],
    ".mvn/format": ["default", "maven"],
    ".mvn/lint/*": ["default", "maven", "clients"],
    ".mvn/runner/*": JUNIT,
    "client-compat/sample-service/*": JUNIT,
    "client-compat/upstream/*": ["default", "clients", "upstream*"],
    "client-compat/*": ["default", "clients", "flash"],
    "deploy/console/*": ["default", "control-plane", "install"],
    "deploy/control-plane/*": DEPLOYMENTS,
    "deploy/distribution/*": DEPLOYMENTS,
    "deploy/helm/*": DEPLOYMENTS,
    "deploy/kafka-connect/*": ["default", "kafka", "install"],
    "deploy/monitoring/*": DEPLOYMENTS,
    "deploy/operator/*": DEPLOYMENTS,
    "integration-tests/bench/*": ["default"],
    "integration-tests/soak": ["default", "soak*"],
    f"{HARNESS}/monitoring/*": ["default", "install"],
    f"{HARNESS}/soak/*": ["default", "soak*"],
    f"{HARNESS}/scenario/*Scenario.java": SCENARIOS,
    "integration-tests/*": [*JUNIT, "soak*"],
    EXAMPLE: [*SCENARIOS, "modules"],
    "*/src/test/*": ["default", "modules", "flash"],
    "*": ["*"],
}


def depends_on(part: str, file: str) -> bool:
    dependents = next(DEPENDENTS[pattern] for pattern in DEPENDENTS if fnmatchcase(file, pattern))
    if file.endswith("pom.xml"):
        dependents = [*dependents, "maven"]
    return any(fnmatchcase(part, pattern) for pattern in dependents)


def is_loaded_as_data(file: str) -> bool:
    return fnmatchcase(file, EXAMPLE)


def share(number: int, count: int) -> list[str]:
    """Depends on no result, so all machines divide the parts alike. The first number is 1."""
    shares: list[list[str]] = [[] for _ in range(count)]
    for part in sorted(PARTS, key=lambda each: -PARTS[each].minutes):
        min(shares, key=lambda parts: sum(PARTS[each].minutes for each in parts)).append(part)
    return shares[number - 1]
