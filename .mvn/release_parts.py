"""The checks of a release, and the files that the result of each depends on."""

from __future__ import annotations

from fnmatch import fnmatchcase

LONG = ["./engram", "test", "--long"]
CLUSTER = [*LONG, "cluster"]
PRESSURE = [*CLUSTER, "PressureScenario"]
UPSTREAM = "client-compat/upstream/run"
SOAK = "integration-tests/soak"
PARTS: dict[str, list[str]] = {
    "default": [".ci/run"],
    # These seven make up the long tier's part "cluster", which takes hours.
    "modules": [*CLUSTER, "txlog", "snapshot", "node"],
    "scenarios-a-e": [*CLUSTER, "integration-tests", "[A-E]*"],
    "scenarios-f-q": [*CLUSTER, "integration-tests", "[F-Q]*"],
    "scenarios-r": [*CLUSTER, "integration-tests", "R*"],
    "scenarios-s-z": [*CLUSTER, "integration-tests", "[!A-R]*"],
    "clients": [*CLUSTER, "client-compat"],
    "control-plane": [*CLUSTER, "deploy"],
    **{part: [*LONG, part] for part in ("flash", "kafka", "arm64", "install", "kubernetes")},
    "upstream": [UPSTREAM],
    "upstream-cluster": [UPSTREAM, "--cluster-mode"],
    "upstream-endpoint": [UPSTREAM, "--endpoint", "--storage", "/dev/shm", "--timeout", "900"],
    "upstream-spawn": [UPSTREAM, "--spawn"],
    "pressure": [
        *PRESSURE,
        "-Dengram.test.pressureSeconds=1200",
        "-Dengram.test.pressureHeapMb=2048",
    ],
    "pressure-limit": [
        *PRESSURE,
        "-Dengram.test.pressureSeconds=300",
        "-Dengram.test.pressureLimitMb=4096",
    ],
    "soak": [SOAK, "--minutes", "60", "--flash", "--encryption"],
    "soak-regions": [SOAK, "--minutes", "20", "--regions"],
}

SCENARIOS = ["default", "scenarios-*", "pressure*", "flash", "arm64", "install"]
DEPLOYMENTS = ["default", "control-plane", "install", "kubernetes"]
JUNIT = [*SCENARIOS, *DEPLOYMENTS, "modules", "clients", "kafka"]
HARNESS = "integration-tests/src/test/java/io/engramdb/it"

# The parts that depend on a file. The first pattern that matches applies.
DEPENDENTS: dict[str, list[str]] = {
    # Tests execute the commands on these pages.
    "README.md": ["install"],
    "docs/tutorial.md": ["install"],
    "docs/install.md": ["default", "install"],
    "docs/operations.md": ["install"],
    # Tests compare these with the product.
    "docs/configuration.md": ["default"],
    "docs/monitoring.md": ["default", "install"],
    "*/THIRD-PARTY.md": ["install"],
    "*/ICU-LICENSE": ["install"],
    "*.md": [],
    "docs/*": [],
    "integration-tests/release.json": [],
    ".ci/*": ["default"],
    ".mvn/format": ["default"],
    ".mvn/lint/*": ["default", "clients"],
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
    # A scenario installs the example feature.
    "node/server/src/test/*/example/*": [*SCENARIOS, "modules"],
    "*/src/test/*": ["default", "modules", "flash"],
    "*": ["*"],
}


def depends_on(part: str, file: str) -> bool:
    dependents = next(DEPENDENTS[pattern] for pattern in DEPENDENTS if fnmatchcase(file, pattern))
    return any(fnmatchcase(part, pattern) for pattern in dependents)
