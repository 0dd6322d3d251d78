"""The data of the search rows: WordNet's definitions, and their embeddings by MiniLM.

WordNet is by Princeton University, and all-MiniLM-L6-v2 by the Sentence Transformers project.
"""

import json
import os
import random
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

from .processes import BenchError
from .servers import ROOT

WORDNET = Path("/usr/share/wordnet")
EMBED = ROOT / "integration-tests/bench/embed"
OFFLINE = {
    "DJL_OFFLINE": "true",
    "OPT_OUT_TRACKING": "true",
    "ORT_DISABLE_TELEMETRY": "1",
}
DIMENSIONS = 384
VECTORS, QUERIES = 50_000, 1_000


@dataclass(frozen=True)
class Embeddings:
    base: list[bytes]
    queries: list[bytes]
    # By n: for each query, its ten nearest among every nth vector.
    truth: dict[int, list[set[int]]]


def definitions() -> list[str]:
    """The distinct definitions, in a fixed random order."""
    files = sorted(WORDNET.glob("data.*"))
    if not files:
        raise BenchError("WordNet is missing: apt-get install wordnet-base")
    lines = (line for file in files for line in file.read_text().splitlines())
    texts = sorted({line.partition(" | ")[2].strip() for line in lines} - {""})
    random.Random(1).shuffle(texts)
    return texts


def embeddings() -> Embeddings:
    """Computes them on the first call, which takes some minutes, and keeps them with the tools."""
    find = ["bash", "-c", '. "$1/.mvn/tools.sh" && echo "$tools"', "bash", str(ROOT)]
    directory = Path(subprocess.check_output(find, text=True).strip()) / "wordnet-embeddings"
    if not (directory / "truth.json").exists():
        _compute(directory)
    truth = json.loads((directory / "truth.json").read_text())
    return Embeddings(
        _rows(directory / "base.f32"),
        _rows(directory / "query.f32"),
        {int(step): [set(row) for row in rows] for step, rows in truth.items()},
    )


def _rows(file: Path) -> list[bytes]:
    data, size = file.read_bytes(), 4 * DIMENSIONS
    return [data[start : start + size] for start in range(0, len(data), size)]


def _compute(directory: Path) -> None:
    print(f"  computing embeddings into {directory} ...", file=sys.stderr, flush=True)
    texts = definitions()
    directory.mkdir(parents=True, exist_ok=True)
    (directory / "base.txt").write_text("\n".join(texts[:VECTORS]))
    (directory / "query.txt").write_text("\n".join(texts[-QUERIES:]))
    with tempfile.TemporaryDirectory() as work:
        libraries = Path(work, "classpath")
        resolve = ["dependency:build-classpath", f"-Dmdep.outputFile={libraries}"]
        subprocess.run(["mvn", "-q", "-f", str(EMBED), *resolve], check=True, cwd=ROOT)
        java = subprocess.check_output([ROOT / ".mvn/java25"], text=True).strip()
        options = ["--enable-native-access=ALL-UNNAMED", "-cp", libraries.read_text()]
        command = [java, *options, str(EMBED / "Embed.java"), str(directory)]
        # The tokenizer unpacks its native library into this cache.
        subprocess.run(command, check=True, env=os.environ | OFFLINE | {"DJL_CACHE_DIR": work})
