"""Embeds texts with MiniLM and finds their true neighbors. `suite/corpus.py` runs it once.

usage: embed.py MODEL_JAR DIRECTORY

Reads base.txt and query.txt in the directory. Writes base.f32 and query.f32, rows of little-endian
floats, and truth.json: for each n of 1, 10 and 100, each query's ten nearest among every nth row.
"""

import json
import sys
import zipfile
from pathlib import Path
from typing import Any

import numpy as np
import onnxruntime
from tokenizers import Tokenizer

MODEL = "all-minilm-l6-v2-q"
BATCH = 64
NEIGHBORS = 10


class Model:
    def __init__(self, jar: Path) -> None:
        with zipfile.ZipFile(jar) as archive:
            self._session = onnxruntime.InferenceSession(archive.read(f"{MODEL}.onnx"))
            self._tokenizer = Tokenizer.from_str(archive.read(f"{MODEL}-tokenizer.json").decode())
        self._tokenizer.enable_padding()

    def embed(self, texts: list[str]) -> Any:
        # Batches of similar lengths need little padding.
        order = sorted(range(len(texts)), key=lambda number: len(texts[number]))
        batches = [order[start : start + BATCH] for start in range(0, len(order), BATCH)]
        rows = np.concatenate([self._batch([texts[n] for n in batch]) for batch in batches])
        return rows[np.argsort(order)].astype("<f4")

    def _batch(self, texts: list[str]) -> Any:
        encoded = self._tokenizer.encode_batch(texts)
        ids = np.array([each.ids for each in encoded], dtype=np.int64)
        mask = np.array([each.attention_mask for each in encoded], dtype=np.int64)
        inputs = {"input_ids": ids, "attention_mask": mask, "token_type_ids": np.zeros_like(ids)}
        sums = (self._session.run(None, inputs)[0] * mask[:, :, None]).sum(axis=1)
        return sums / np.linalg.norm(sums, axis=1, keepdims=True)


def main(jar: Path, directory: Path) -> None:
    onnxruntime.disable_telemetry_events()
    model = Model(jar)
    vectors = {}
    for name in ("base", "query"):
        vectors[name] = model.embed((directory / f"{name}.txt").read_text().splitlines())
        vectors[name].tofile(directory / f"{name}.f32")
    truth = {}
    for step in (1, 10, 100):
        similarity = vectors["query"] @ vectors["base"][::step].T
        truth[step] = (np.argpartition(-similarity, NEIGHBORS)[:, :NEIGHBORS] * step).tolist()
    (directory / "truth.json").write_text(json.dumps(truth))


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]))
