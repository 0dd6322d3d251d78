"""The peers' programs, in the versions that the results name."""

import os
import subprocess
import sys
from pathlib import Path

from .servers import ROOT

PINNED = {"redis-server": "8.8.0", "valkey-server": "9.1.0", "kvrocks": "2.14.0"}
INSTALL = '. "$1/.mvn/tools.sh" && conda_install "$2-$3" "$2=$3" && echo "$tools/$2-$3/bin"'


def provide(programs: set[str]) -> None:
    """Installs the pinned ones from conda-forge and puts them first on the PATH."""
    # Redis comes last, so that it precedes the aliases in Valkey's package.
    for program in reversed(PINNED):
        if program not in programs:
            continue
        command = ["bash", "-c", INSTALL, "bash", str(ROOT), program, PINNED[program]]
        done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
        if done.returncode == 0:
            os.environ["PATH"] = f"{Path(done.stdout.strip())}{os.pathsep}{os.environ['PATH']}"
        else:
            print(f"no {program} {PINNED[program]}; using the one on the PATH", file=sys.stderr)
